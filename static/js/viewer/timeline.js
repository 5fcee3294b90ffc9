// The timeline of a match, with clickable event markers and a draggable playhead. The player places its
// `charts` and `legend` separately.
import { carriedLane, scoreLane, timeLane } from "./charts.js";
import { element, icon } from "./elements.js";
import { isRed } from "./palette.js";

const MAX_TAP_DISTANCE = 24; // Maximum distance in pixels between a tap and the marker that it selects.
const LEGEND = {
  home: "Food brought home", lead: "Lead change", death: "Agent eaten", capsule: "Capsule eaten",
  slow: "Slow move", warning: "Time warning", fault: "Error", parting: "First difference",
};

export class Timeline {
  constructor(playback, jump) {
    Object.assign(this, { playback, jump, logs: [], extraMoments: [], revealed: Infinity });
    this.marks = element("div", { className: "viewer-marks" });
    this.heads = [0, 1].map(() => element("div", { className: "viewer-head" }));
    this.lanes = element("div", { className: "viewer-lanes" });
    this.axis = element("div", { className: "viewer-axis", tabIndex: 0, role: "slider" }, this.heads[0]);
    this.charts = element("div", { className: "viewer-charts" }, this.lanes, this.heads[1]);
    this.axis.setAttribute("aria-label", "Move");
    this.axis.setAttribute("aria-valuemin", "0");
    this.legend = element("ul", { className: "viewer-legend", "aria-label": "Timeline legend" });
    this.element = element("div", { className: "viewer-timeline" }, this.marks, this.axis);
    this.marks.addEventListener("click", (event) => this.pick(event));
    for (const part of [this.axis, this.charts]) {
      for (const kind of ["pointerdown", "pointermove"]) part.addEventListener(kind, (event) => this.drag(part, event));
    }
    this.fill([]);
  }

  // Rebuild the markers and charts. Debug logs add further markers and the chart of the time per move.
  fill(logs) {
    this.logs = logs;
    this.axis.setAttribute("aria-valuemax", String(this.playback.moves));
    const all = [...this.playback.moments, ...this.extraMoments, ...logs.flatMap((a) => a.moments)];
    this.moments = all.sort(([a], [b]) => a - b);
    this.marks.replaceChildren(...this.moments.map((moment) => this.mark(moment)));
    const kinds = Object.keys(LEGEND).filter((kind) => all.some((moment) => moment[1] === kind));
    this.legend.replaceChildren(...kinds.map((kind) => element("li", { className: `viewer-legend-${kind}` }, icon(kind), LEGEND[kind])));
    const lanes = [scoreLane(this.playback), this.playback.carries_food === false ? null : carriedLane(this.playback), logs.length ? timeLane(this.playback, logs) : null];
    this.lanes.replaceChildren(...lanes.filter(Boolean));
    this.revealUntil(this.revealed);
  }

  // Hide the markers and curves after `frame` until the playhead reaches them, because they show who will win.
  revealUntil(frame) {
    this.revealed = frame;
    for (const mark of this.marks.children) mark.toggleAttribute("hidden", Number(mark.dataset.move) > frame);
    this.lanes.style.setProperty("--viewer-concealed", `${100 * Math.max(0, 1 - this.fractionOf(frame))}%`);
  }

  // Add a marker for an event that is in neither the playback nor a debug log.
  add(moment) {
    this.extraMoments.push(moment);
    this.fill(this.logs);
  }

  mark([move, kind, agent, text]) {
    const side = isRed(agent) ? "red" : "blue";
    const label = `Move ${move}: ${text}`;
    const button = element("button", { type: "button", className: `viewer-mark viewer-mark-${kind} viewer-${side}`, title: label, tabIndex: -1 }, icon(kind));
    button.setAttribute("aria-label", label);
    button.dataset.move = move;
    button.style.left = `${this.fractionOf(move) * 100}%`;
    return button;
  }

  fractionOf(move) {
    return move / Math.max(1, this.playback.moves);
  }

  pick(event) {
    const hit = event.target.closest("button");
    if (hit) return this.jump(Number(hit.dataset.move));
    const { left, width } = this.marks.getBoundingClientRect();
    const distance = ([move]) => Math.abs(left + this.fractionOf(move) * width - event.clientX);
    const [nearest] = [...this.moments].sort((a, b) => distance(a) - distance(b));
    return nearest && distance(nearest) < MAX_TAP_DISTANCE ? this.jump(nearest[0]) : undefined;
  }

  drag(part, event) {
    if (event.type === "pointerdown" && event.button === 0) part.setPointerCapture(event.pointerId);
    if (!part.hasPointerCapture(event.pointerId)) return;
    const { left, width } = part.getBoundingClientRect();
    this.jump(((event.clientX - left) / width) * this.playback.moves);
  }

  // Return the move of the first event after `frame` (`direction` 1) or the last event before it (-1).
  adjacentEvent(frame, direction) {
    const moves = this.moments.map(([move]) => move).filter((move) => (move - frame) * direction > 0);
    return direction > 0 ? moves[0] : moves.at(-1);
  }

  show(frame) {
    if (frame > this.revealed) this.revealUntil(frame);
    for (const head of this.heads) head.style.transform = `translateX(${this.fractionOf(frame) * 100}%)`;
    this.axis.setAttribute("aria-valuenow", String(frame));
    this.axis.setAttribute("aria-valuetext", `${frame} of ${this.playback.moves}`);
  }
}
