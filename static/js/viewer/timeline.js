// The timeline of a match, with clickable event markers, charts and a draggable playhead.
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
    Object.assign(this, { playback, jump, logs: [], extraMoments: [] });
    this.marks = element("div", { className: "viewer-marks" });
    this.head = element("div", { className: "viewer-head" });
    this.lanes = element("div", { className: "viewer-lanes" });
    this.axis = element("div", { className: "viewer-axis", tabIndex: 0, role: "slider" }, this.lanes, this.head);
    this.axis.setAttribute("aria-label", "Move");
    this.axis.setAttribute("aria-valuemin", "0");
    this.legend = element("ul", { className: "viewer-legend", "aria-label": "Timeline legend" });
    this.element = element("div", { className: "viewer-timeline" }, this.marks, this.axis, this.legend);
    this.marks.addEventListener("click", (event) => this.pick(event));
    for (const kind of ["pointerdown", "pointermove"]) this.axis.addEventListener(kind, (event) => this.drag(event));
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
    const lanes = [scoreLane(this.playback), carriedLane(this.playback), logs.length ? timeLane(this.playback, logs) : null];
    this.lanes.replaceChildren(...lanes.filter(Boolean));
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

  drag(event) {
    if (event.type === "pointerdown" && event.button === 0) this.axis.setPointerCapture(event.pointerId);
    if (!this.axis.hasPointerCapture(event.pointerId)) return;
    const { left, width } = this.axis.getBoundingClientRect();
    this.jump(((event.clientX - left) / width) * this.playback.moves);
  }

  // Return the move of the first event after `frame` (`direction` 1) or the last event before it (-1).
  adjacentEvent(frame, direction) {
    const moves = this.moments.map(([move]) => move).filter((move) => (move - frame) * direction > 0);
    return direction > 0 ? moves[0] : moves.at(-1);
  }

  show(frame) {
    this.head.style.transform = `translateX(${this.fractionOf(frame) * 100}%)`;
    this.axis.setAttribute("aria-valuenow", String(frame));
    this.axis.setAttribute("aria-valuetext", `${frame} of ${this.playback.moves}`);
  }
}
