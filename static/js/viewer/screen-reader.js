// For people who hear the match: a description of the board that is true at every move, and a polite
// word on what happens. While the match plays, that is the latest of the last seconds.
import { element } from "./elements.js";
import { spoken } from "./summary.js";

const REST = 4000; // ms between two words while the match plays
const SETTLED = 400; // ms without a move, after which a match stands still

let boards = 0;

export class Teller {
  constructor(film, canvas) {
    this.film = film;
    boards += 1;
    this.description = element("p", { className: "unseen", id: `viewer-told-${boards}` });
    this.news = element("p", { className: "unseen", role: "status" });
    canvas.setAttribute("aria-label", `${film.team("red")} (red) vs ${film.team("blue")} (blue) on the layout ${film.layout_name}`);
    canvas.setAttribute("aria-describedby", this.description.id);
  }

  show(frame, isPlaying) {
    const { film, heard = frame } = this;
    const isNew = this.heard !== undefined && frame !== heard;
    const happened = film.moments.filter(([move]) => move <= frame);
    const latest = happened.length ? ` Latest event, at move ${happened.at(-1)[0]}: ${happened.at(-1)[3]}.` : "";
    this.description.textContent = `Move ${frame} of ${film.moves}. ${this.standing(frame)}${latest}`;
    clearTimeout(this.waits);
    this.heard = heard;
    if (!isNew) return;
    if (!isPlaying) this.waits = setTimeout(() => this.say(frame, this.still(frame)), SETTLED);
    else if (happened.at(-1)?.[0] > heard && performance.now() - this.saidAt > REST) this.say(frame, `${happened.at(-1)[3]}.`);
  }

  say(frame, words) {
    Object.assign(this, { heard: frame, saidAt: performance.now() });
    this.news.textContent = words;
  }

  // What is said of a match that stands still: what happens there, and who leads if that is news.
  still(frame) {
    const { film } = this;
    const here = film.moments.filter(([move]) => move === frame).map(([, , , text]) => ` ${text}.`);
    if (frame === film.moves) here.push(` ${spoken(film, film.end.headline)}.`);
    else if (film.score[frame] !== film.score[this.heard]) here.push(` ${this.standing(frame)}`);
    return `Move ${frame}.${here.join("")}`;
  }

  standing(frame) {
    const score = this.film.score[frame];
    return score ? `${this.film.team(score > 0 ? "red" : "blue")} leads by ${Math.abs(score)}.` : "The score is tied.";
  }
}
