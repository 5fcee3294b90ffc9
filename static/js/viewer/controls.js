// The viewer's playback buttons, and the keyboard shortcuts that work while the viewer has the focus.
import { SPEEDS } from "./clock.js";
import { element, icon } from "./elements.js";

function button(name, label, action, extraClass = "") {
  const node = element("button", { type: "button", className: `viewer-button ${extraClass}`, title: label }, icon(name));
  node.setAttribute("aria-label", label.replace(/ \(.*/, ""));
  node.addEventListener("click", action);
  return node;
}

const HINTS = [
  [["space"], "play/pause"],
  [["←", "→"], "step"],
  [["↑", "↓"], "jump to event"],
  [[",", "."], "my team's moves"],
  [["shift", "arrows"], "coordinates"],
  [["end"], "last move"],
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
    this.copy = button("link", "Copy link to this move", () => this.copyLink());
    const fullscreen = button("large", "Full screen (f)", () => player.toggleFullscreen());
    this.details = button("details", "Details (charts and shortcuts)", () => player.toggleDetails(), "viewer-more");
    this.details.append(element("span", {}, "Details"));
    this.details.setAttribute("aria-expanded", "false");
    this.element = element(
      "div",
      { className: "viewer-controls" },
      button("previous", "Previous move (←)", () => clock().step(-1)),
      this.play,
      button("next", "Next move (→)", () => clock().step(1)),
      button("mine", "My team's next move (.)", () => player.jumpToTurn(1), "viewer-turn"),
      this.move,
      element("span", { className: "viewer-gap" }),
      this.speed,
      ...(player.useUrlHash ? [this.copy] : []),
      ...(document.fullscreenEnabled ? [fullscreen] : []),
      this.details,
    );
    this.keys = element("p", { className: "viewer-keys" }, ...HINTS.flatMap(([keys, label]) => element("span", {}, ...keys.map((key) => element("kbd", {}, key)), ` ${label}`)));
    this.update();
  }

  update() {
    const { playing, speed } = this.player.clock;
    this.play.replaceChildren(icon(playing ? "pause" : "play"));
    this.play.setAttribute("aria-label", playing ? "Pause" : "Play");
    this.speed.value = speed;
  }

  show(frame) {
    this.move.textContent = `${frame} / ${this.player.playback.moves}`;
  }

  async copyLink() {
    const link = this.player.link();
    try {
      await navigator.clipboard.writeText(link);
      this.player.showStatus("Link to this move copied.");
    } catch {
      this.player.showStatus(`Copy the link to this move from the address bar: ${link}`);
    }
  }
}

const KEYS = {
  " ": ({ clock }) => clock.toggle(),
  ArrowLeft: ({ clock }) => clock.step(-1),
  ArrowRight: ({ clock }) => clock.step(1),
  ArrowUp: (player) => player.jumpToEvent(-1),
  ArrowDown: (player) => player.jumpToEvent(1),
  Home: ({ clock }) => clock.step(-Infinity),
  End: ({ clock }) => clock.step(Infinity),
  ",": (player) => player.jumpToTurn(-1),
  ".": (player) => player.jumpToTurn(1),
  f: (player) => player.toggleFullscreen(),
};

// Maps a key to a selector for the elements in which that key is not a shortcut and keeps its normal
// function: buttons, form fields and scrollable text.
const NATIVE_KEY_TARGETS = { " ": "button, select, summary, input", default: "select, input, pre" };

// Return the focus to the viewer after the user clicks a button or picks a speed with the mouse, so that the
// shortcuts keep working. For keyboard users, the focus stays on the control.
function keepFocusOnViewer(element) {
  let usedMouse = false;
  const refocus = () => element.focus({ preventScroll: true });
  element.addEventListener("mousedown", (event) => {
    usedMouse = true;
    if (!event.target.closest("button")) return;
    event.preventDefault();
    refocus();
  });
  element.addEventListener("keydown", () => { usedMouse = false; }, { capture: true });
  element.addEventListener("change", () => { if (usedMouse) refocus(); });
}

export function bindKeys(player) {
  keepFocusOnViewer(player.element);
  player.element.addEventListener("keydown", (event) => {
    const action = KEYS[event.key], { board, clock, playback } = player;
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    if (event.target.closest(NATIVE_KEY_TARGETS[event.key] ?? NATIVE_KEY_TARGETS.default)) return;
    const frame = Math.min(clock.frame, playback.moves);
    if (board.cursor.handleKey(event, board.playback.agent(playback.turnAt(frame), frame)) || !action) return;
    event.preventDefault();
    action(player);
  });
}
