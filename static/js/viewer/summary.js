// Who plays, who leads, how it ended and what decided it; above the board by which fault, if it was one.
import { element, icon } from "./elements.js";

const LONGEST = 40;

const mark = (side) => element("span", { className: `viewer-dot viewer-${side} ${side === "red" ? "viewer-round" : ""}` });
const short = (text) => (text.length > LONGEST ? `${text.slice(0, LONGEST - 1)}…` : text);

// A sentence of a film: the side with whose team it begins, and the rest.
export const spoken = (film, [side, rest]) => (side ? short(film.team(side)) : "") + rest;

export class Summary {
  constructor(film, jump) {
    this.film = film;
    this.lead = element("span", { className: "viewer-lead" });
    const team = (side, ...parts) => element("span", { className: `viewer-team viewer-team-${side}`, title: film.team(side) }, ...parts);
    const names = ["red", "blue"].map((side) => element("span", { className: "viewer-name" }, film.team(side)));
    this.line = element("div", { className: "viewer-line" }, team("red", mark("red"), names[0]), this.lead, team("blue", names[1], mark("blue")));
    const { headline, reason } = film.end;
    const decided = film.decided && this.decided(jump);
    const isReason = film.decided?.text.join() === reason.join();
    const ended = element("p", {}, element("strong", {}, `${spoken(film, headline)}.`));
    this.element = element("div", { className: "viewer-summary" }, ended);
    if (film.fault) this.faultLine(decided);
    else if (isReason) ended.append(" ", decided);
    else if (reason[1]) ended.append(` ${spoken(film, reason)}.`);
    if (decided && !isReason) this.element.append(element("p", {}, "Deciding moment: ", decided));
    if (film.remark) this.element.append(element("p", { className: "viewer-soft" }, `This match is shown using the current rules. ${film.remark}`));
  }

  decided(jump) {
    const { move, text } = this.film.decided;
    const button = element("button", { type: "button", className: "viewer-decided" }, `${spoken(this.film, text)}.`);
    button.addEventListener("click", () => jump(move));
    return button;
  }

  // The fault that decided the match, with room for its error and line.
  faultLine(decided) {
    this.error = element("span");
    this.fault = element("p", { className: "viewer-verdict" }, icon("fault"), element("span", {}, decided, this.error));
  }

  // Those who may read the notes of the team that failed see what went wrong, and where.
  explain({ fault }) {
    if (!fault || !this.error || fault.move !== this.film.fault[0] || fault.agent !== this.film.fault[2]) return;
    const own = fault.where.findLast((place) => place.includes("\n")) ?? fault.where.at(-1);
    this.error.replaceChildren(` ${fault.message} `, ...(own ? [element("code", {}, own.split("\n")[0].replace(/ in \S+$/, ""))] : []));
  }

  show(frame) {
    const score = this.film.score[frame];
    if (score === this.score) return;
    this.score = score;
    const side = score > 0 ? "red" : "blue";
    this.lead.replaceChildren(...(score ? [mark(side), `+${Math.abs(score)}`] : ["0"]));
  }
}
