// The buttons below the board, and the keys that do the same while the focus is in the viewer.
import { SPEEDS } from "./clock.js";
import { element, icon } from "./elements.js";

function button(name, words, act, more = "") {
  const made = element("button", { type: "button", className: `viewer-button ${more}`, title: words }, icon(name));
  made.setAttribute("aria-label", words.replace(/ \(.*/, ""));
  made.addEventListener("click", act);
  return made;
}

const HINTS = [
  [["space"], "play/pause"],
  [["←", "→"], "step"],
  [["↑", "↓"], "jump to event"],
  [[",", "."], "my team's moves"],
  [["f"], "full screen"],
];

export class Controls {
  constructor(player) {
    const clock = () => player.clock;
    this.player = player;
    this.play = button("play", "Play (space)", () => clock().toggle(), "viewer-play");
    this.move = element("span", { className: "viewer-move" });
    this.speed = element("select", { className: "viewer-choice" }, ...SPEEDS.map((speed) => element("option", { value: speed }, `${speed}×`)));
    this.speed.setAttribute("aria-label", "Speed");
    this.speed.addEventListener("change", () => clock().setSpeed(Number(this.speed.value)));
    this.copy = button("link", "Copy link to this move", () => this.copied());
    const large = button("large", "Full screen (f)", () => player.large());
    this.element = element(
      "div",
      { className: "viewer-controls" },
      button("previous", "Previous move (←)", () => clock().step(-1)),
      this.play,
      button("next", "Next move (→)", () => clock().step(1)),
      button("mine", "My team's next move (.)", () => player.turn(1)),
      this.move,
      element("span", { className: "viewer-gap" }),
      this.speed,
      ...(player.address ? [this.copy] : []),
      ...(document.fullscreenEnabled ? [large] : []),
    );
    this.keys = element("p", { className: "viewer-keys" }, ...HINTS.flatMap(([keys, words]) => element("span", {}, ...keys.map((key) => element("kbd", {}, key)), ` ${words}`)));
    this.update();
  }

  update() {
    const { playing, speed } = this.player.clock;
    this.play.replaceChildren(icon(playing ? "pause" : "play"));
    this.play.setAttribute("aria-label", playing ? "Pause" : "Play");
    this.speed.value = speed;
  }

  show(frame) {
    this.move.textContent = `${frame} / ${this.player.film.moves}`;
  }

  async copied() {
    const link = this.player.link();
    try {
      await navigator.clipboard.writeText(link);
      this.player.say("Link to this move copied.");
    } catch {
      this.player.say(`Copy the link to this move from the address bar: ${link}`);
    }
  }
}

const KEYS = {
  " ": ({ clock }) => clock.toggle(),
  ArrowLeft: ({ clock }) => clock.step(-1),
  ArrowRight: ({ clock }) => clock.step(1),
  ArrowUp: (player) => player.moment(-1),
  ArrowDown: (player) => player.moment(1),
  Home: ({ clock }) => clock.step(-Infinity),
  End: ({ clock }) => clock.step(Infinity),
  ",": (player) => player.turn(-1),
  ".": (player) => player.turn(1),
  f: (player) => player.large(),
};

// A key means what it always means on a button, in a list and in text that scrolls.
const OWN = { " ": "button, select, summary, input", default: "select, input, pre" };

// Whoever points at a button or picks a speed goes on with the keys of the viewer: the focus does not
// stay there, as it does for those who came by the keyboard.
function keepKeys(element) {
  let pointed = false;
  const back = () => element.focus({ preventScroll: true });
  element.addEventListener("mousedown", (event) => {
    pointed = true;
    if (!event.target.closest("button")) return;
    event.preventDefault();
    back();
  });
  element.addEventListener("keydown", () => { pointed = false; }, { capture: true });
  element.addEventListener("change", () => { if (pointed) back(); });
}

export function listen(player) {
  keepKeys(player.element);
  player.element.addEventListener("keydown", (event) => {
    const act = KEYS[event.key];
    if (!act || event.ctrlKey || event.metaKey || event.altKey) return;
    if (event.target.closest(OWN[event.key] ?? OWN.default)) return;
    event.preventDefault();
    act(player);
  });
}
