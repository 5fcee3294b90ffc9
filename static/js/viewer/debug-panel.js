// The panel next to the board. The visitor selects a team in it and sees that team's debug log. Only teams
// whose logs the visitor may read are offered.
import { element } from "./elements.js";
import { AgentCards } from "./agent-cards.js";
import { DebugLog } from "./debug-log.js";
import { errorCard } from "./error-card.js";

const SIDES = { red: [0, 2], blue: [1, 3] };

export class DebugPanel {
  constructor(player, sources, editorUrls) {
    Object.assign(this, { player, sources, editorUrls, logs: {}, side: "", eyes: false, drawings: true });
    this.body = element("div", { className: "viewer-notes" });
    this.element = element("aside", { className: "viewer-panel" });
    this.element.hidden = Object.keys(sources).length === 0;
    this.buttons = Object.keys(sources).map((side) => this.button(side));
    const head = element("div", { className: "viewer-sides" }, element("h2", {}, "Output"), ...this.buttons);
    this.element.append(head, this.body);
    this.element.setAttribute("aria-label", "Agent output");
  }

  button(side) {
    const { playback } = this.player;
    const mark = element("span", { className: `viewer-dot viewer-${side} ${side === "red" ? "viewer-round" : ""}` });
    const name = element("span", { className: "viewer-name" }, playback[side] || `${side} team`);
    const button = element("button", { type: "button", className: "viewer-side", value: side }, mark, name);
    button.setAttribute("aria-pressed", "false");
    button.addEventListener("click", () => this.open(this.side === side ? "" : side));
    return button;
  }

  // Show a side's debug log, fetching it on first use. An empty `side` closes the log.
  async open(side) {
    this.side = side;
    for (const button of this.buttons) button.setAttribute("aria-pressed", String(button.value === side));
    if (side && !this.logs[side]) await this.fetch(side);
    if (this.side === side) this.fill();
  }

  async fetch(side) {
    this.body.replaceChildren(element("p", { className: "viewer-soft" }, "Loading output…"));
    try {
      this.logs[side] = new DebugLog(await this.sources[side](), this.player.playback);
      this.player.timeline.fill(Object.values(this.logs));
      this.player.summary.showError(this.logs[side]);
    } catch (error) {
      this.failed = `The output could not be loaded. ${error.message}`;
    }
  }

  fill() {
    const log = this.logs[this.side];
    this.cards = log ? new AgentCards(log, (move) => this.player.jump(move)) : null;
    const error = log?.fault ? [errorCard(log.fault, this.editorUrls[this.side])] : [];
    if (log) this.body.replaceChildren(...error, this.options(log), this.cards.element);
    else this.body.replaceChildren(...(this.side ? [element("p", { className: "viewer-soft" }, this.failed)] : []));
    this.player.refresh();
  }

  options(log) {
    const option = (name, label) => {
      const box = element("input", { type: "checkbox", checked: this[name] });
      box.addEventListener("change", () => { this[name] = box.checked; this.player.refresh(); });
      return element("label", {}, box, label);
    };
    return element("div", { className: "viewer-options" }, log.full_sight ? "" : option("eyes", "Agent's view"), option("drawings", "Debug drawings"));
  }

  // Return the indices of the agents that the "My team's next move" button follows.
  followed() {
    const sides = this.side ? [this.side] : this.player.own;
    return sides.length === 1 ? SIDES[sides[0]] : [0, 1, 2, 3];
  }

  // Return the debug overlay that the board draws for a frame, or null if there is none.
  layer(frame) {
    const log = this.logs[this.side];
    if (!log || !(this.eyes || this.drawings)) return null;
    const agent = log.numbers.find((number) => log.agents[number].turns[log.turn(number, frame)] === frame) ?? lastMover(log, frame);
    const drawing = this.drawings ? log.drawing(frame) : { coloured: [], maybe: [] };
    return { ...drawing, ...(this.eyes ? log.agentView(agent, frame) : { hidden: [], rings: [] }) };
  }

  show(frame) {
    this.cards?.show(frame);
  }
}

// Return the index of the team's agent that moved most recently.
function lastMover(log, frame) {
  const turn = (number) => log.agents[number].turns[log.turn(number, frame)] ?? -1;
  return log.numbers.reduce((best, candidate) => (turn(candidate) > turn(best) ? candidate : best));
}
