// Beside the board: whose agents are followed, and the notes of the teams that the visitor may read.
import { element } from "./elements.js";
import { Notebook } from "./agent-cards.js";
import { Notes } from "./debug-log.js";

const SIDES = { red: [0, 2], blue: [1, 3] };

export class NotesPanel {
  constructor(player, sources) {
    Object.assign(this, { player, sources, notes: {}, side: "", eyes: false, drawings: true });
    this.body = element("div", { className: "viewer-notes" });
    this.element = element("aside", { className: "viewer-panel" });
    this.element.hidden = Object.keys(sources).length === 0;
    this.buttons = Object.keys(sources).map((side) => this.button(side));
    const head = element("div", { className: "viewer-sides" }, element("h2", {}, "Output"), ...this.buttons);
    this.element.append(head, this.body);
    this.element.setAttribute("aria-label", "Agent output");
  }

  button(side) {
    const { film } = this.player;
    const mark = element("span", { className: `viewer-dot viewer-${side} ${side === "red" ? "viewer-round" : ""}` });
    const name = element("span", { className: "viewer-name" }, film[side] || `${side} team`);
    const button = element("button", { type: "button", className: "viewer-side", value: side }, mark, name);
    button.setAttribute("aria-pressed", "false");
    button.addEventListener("click", () => this.open(this.side === side ? "" : side));
    return button;
  }

  // Shows the notes of a side, which are fetched the first time; none if `side` is empty.
  async open(side) {
    this.side = side;
    for (const button of this.buttons) button.setAttribute("aria-pressed", String(button.value === side));
    if (side && !this.notes[side]) await this.fetch(side);
    if (this.side === side) this.fill();
  }

  async fetch(side) {
    this.body.replaceChildren(element("p", { className: "viewer-soft" }, "Loading output…"));
    try {
      this.notes[side] = new Notes(await this.sources[side](), this.player.film);
      this.player.timeline.fill(Object.values(this.notes));
      this.player.summary.explain(this.notes[side]);
    } catch (error) {
      this.failed = `The output could not be loaded. ${error.message}`;
    }
  }

  fill() {
    const notes = this.notes[this.side];
    this.notebook = notes ? new Notebook(notes, (move) => this.player.jump(move)) : null;
    if (notes) this.body.replaceChildren(this.options(notes), this.notebook.element);
    else this.body.replaceChildren(...(this.side ? [element("p", { className: "viewer-soft" }, this.failed)] : []));
    this.player.refresh();
  }

  options() {
    const option = (name, words) => {
      const box = element("input", { type: "checkbox", checked: this[name] });
      box.addEventListener("change", () => { this[name] = box.checked; this.player.refresh(); });
      return element("label", {}, box, words);
    };
    return element("div", { className: "viewer-options" }, option("eyes", "Agent's view"), option("drawings", "Debug drawings"));
  }

  // The agents whose turns are "mine".
  followed() {
    const sides = this.side ? [this.side] : this.player.own;
    return sides.length === 1 ? SIDES[sides[0]] : [0, 1, 2, 3];
  }

  // What the board shows beside the frame.
  layer(frame) {
    const notes = this.notes[this.side];
    if (!notes || !(this.eyes || this.drawings)) return null;
    const agent = notes.numbers.find((number) => notes.agents[number].turns[notes.turn(number, frame)] === frame) ?? latest(notes, frame);
    const drawing = this.drawings ? notes.drawing(frame) : { coloured: [], maybe: [] };
    return { ...drawing, ...(this.eyes ? notes.sight(agent, frame) : { hidden: [], rings: [] }) };
  }

  show(frame) {
    this.notebook?.show(frame);
  }
}

// Whoever of the team chose last.
function latest(notes, frame) {
  const turn = (number) => notes.agents[number].turns[notes.turn(number, frame)] ?? -1;
  return notes.numbers.reduce((one, other) => (turn(other) > turn(one) ? other : one));
}
