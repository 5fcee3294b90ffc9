// The axis of the match: marks to click, curves, and where the film is. Dragging moves it.
import { carriedLane, scoreLane, timeLane } from "./charts.js";
import { element, icon } from "./elements.js";
import { isRed } from "./palette.js";

const NEAR = 24; // px: how far from a mark a finger may be

export class Timeline {
  constructor(film, jump) {
    Object.assign(this, { film, jump, notes: [], more: [] });
    this.marks = element("div", { className: "viewer-marks" });
    this.head = element("div", { className: "viewer-head" });
    this.lanes = element("div", { className: "viewer-lanes" });
    this.axis = element("div", { className: "viewer-axis", tabIndex: 0, role: "slider" }, this.lanes, this.head);
    this.axis.setAttribute("aria-label", "Move");
    this.axis.setAttribute("aria-valuemin", "0");
    this.element = element("div", { className: "viewer-timeline" }, this.marks, this.axis);
    this.marks.addEventListener("click", (event) => this.pick(event));
    for (const kind of ["pointerdown", "pointermove"]) this.axis.addEventListener(kind, (event) => this.drag(event));
    this.fill([]);
  }

  // With the notes of teams there are more marks, and the times of their moves.
  fill(notes) {
    this.notes = notes;
    this.axis.setAttribute("aria-valuemax", String(this.film.moves));
    const all = [...this.film.moments, ...this.more, ...notes.flatMap((one) => one.moments)];
    this.moments = all.sort(([one], [other]) => one - other);
    this.marks.replaceChildren(...this.moments.map((moment) => this.mark(moment)));
    const lanes = [scoreLane(this.film), carriedLane(this.film), notes.length ? timeLane(this.film, notes) : null];
    this.lanes.replaceChildren(...lanes.filter(Boolean));
  }

  // A moment of another origin.
  add(moment) {
    this.more.push(moment);
    this.fill(this.notes);
  }

  mark([move, kind, agent, text]) {
    const side = isRed(agent) ? "red" : "blue";
    const words = `Move ${move}: ${text}`;
    const button = element("button", { type: "button", className: `viewer-mark viewer-mark-${kind} viewer-${side}`, title: words, tabIndex: -1 }, icon(kind));
    button.setAttribute("aria-label", words);
    button.dataset.move = move;
    button.style.left = `${this.share(move) * 100}%`;
    return button;
  }

  share(move) {
    return move / Math.max(1, this.film.moves);
  }

  pick(event) {
    const hit = event.target.closest("button");
    if (hit) return this.jump(Number(hit.dataset.move));
    const { left, width } = this.marks.getBoundingClientRect();
    const away = ([move]) => Math.abs(left + this.share(move) * width - event.clientX);
    const [nearest] = [...this.moments].sort((one, other) => away(one) - away(other));
    return nearest && away(nearest) < NEAR ? this.jump(nearest[0]) : undefined;
  }

  drag(event) {
    if (event.type === "pointerdown" && event.button === 0) this.axis.setPointerCapture(event.pointerId);
    if (!this.axis.hasPointerCapture(event.pointerId)) return;
    const { left, width } = this.axis.getBoundingClientRect();
    this.jump(((event.clientX - left) / width) * this.film.moves);
  }

  // The first moment after a frame (or the last before it).
  beside(frame, way) {
    const moves = this.moments.map(([move]) => move).filter((move) => (move - frame) * way > 0);
    return way > 0 ? moves[0] : moves.at(-1);
  }

  show(frame) {
    this.head.style.transform = `translateX(${this.share(frame) * 100}%)`;
    this.axis.setAttribute("aria-valuenow", String(frame));
    this.axis.setAttribute("aria-valuetext", `${frame} of ${this.film.moves}`);
  }
}
