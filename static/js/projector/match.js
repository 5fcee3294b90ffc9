// The slide that plays a match on the viewer's board. It counts down to the move limit and has no timeline, because
// the real number of moves would give away a forfeit or an early win.
//
// The teams change colours between matches, but not places: the pairing's upper team is always on the left, and the
// board is mirrored when that team plays blue. Agents have no numbers, which an audience would take for scores.
import { Board } from "../viewer/board.js";
import { Clock, MOVES_PER_SECOND } from "../viewer/clock.js";
import { element } from "../viewer/elements.js";
import { pointsOf } from "../viewer/playback.js";
import { box, emblemOf, nameOf } from "./parts.js";

const SIDES = ["red", "blue"];

export class MatchSlide {
  // `onFrame(frame)` is called for each new frame, and `onEnd()` once the result is on screen.
  constructor({ teams }, slide, pace, { onFrame, onEnd }) {
    const { match, pairing, isTieBreak } = slide;
    Object.assign(this, { teams, slide, match, pace, onFrame, onEnd, playback: match.playback, isOver: false });
    this.figures = SIDES.map(() => element("b", {}, "0"));
    [this.tally, this.countdown] = [element("p"), element("p")];
    this.isMirrored = match.red !== pairing.teams[0];
    const contestants = SIDES.map((side, at) => box(`contestant contestant-${side}`, emblemOf(teams[match[side]]), nameOf(teams[match[side]]), this.figures[at]));
    this.area = box(this.isMirrored ? "match-area is-mirrored" : "match-area");
    const label = element("p", {}, `${pairing.stage} · ${isTieBreak ? "Further match" : "Match"} ${match.number}`);
    const [head, foot] = [element("header", { className: "scoreboard" }, ...(this.isMirrored ? contestants.reverse() : contestants)), box("match-foot", label, this.tally, this.countdown)];
    for (const part of [head, foot]) part.setAttribute("aria-live", "off");
    this.elements = [head, this.area, foot];
    this.showTally(slide.earlier);
  }

  // Call this once the elements are in the page.
  open(frame) {
    if (!this.playback) return this.finish();
    this.points = pointsOf(this.playback);
    this.board = new Board(this.playback, { hasNumbers: false });
    this.board.canvas.setAttribute("aria-label", "The board");
    this.area.append(this.board.element);
    this.clock = new Clock(this.playback.moves, (at, elapsed) => this.draw(at, elapsed), () => {});
    this.observer = new ResizeObserver(() => this.fit());
    this.observer.observe(this.area);
    this.fit();
    return this.clock.jump(frame);
  }

  close() {
    this.isClosed = true;
    this.pause();
    this.observer?.disconnect();
  }

  fit() {
    if (this.board.fit(this.area.clientWidth, this.area.clientHeight)) this.board.draw(this.clock.frame, this.clock.elapsed);
  }

  play() {
    if (!this.isOver) this.clock.play();
  }

  pause() {
    this.clock?.pause();
  }

  skip() {
    this.pause();
    this.clock.jump(this.playback.moves);
  }

  draw(frame, elapsed) {
    if (this.isClosed) return;
    this.board.draw(frame, elapsed);
    if (frame === this.frame) return;
    this.frame = frame;
    this.clock.speed = 1 / (this.pace.secondsPerMove(this.match.weights[frame]) * MOVES_PER_SECOND);
    this.figures.forEach((figure, side) => this.showPoints(figure, String(this.points[frame][side])));
    this.countdown.textContent = `Moves left: ${this.playback.length - frame}`;
    this.onFrame(frame);
    if (frame === this.playback.moves) this.finish();
  }

  showPoints(figure, text) {
    if (figure.textContent === text) return;
    figure.textContent = text;
    if (!this.clock.reducedMotion) figure.animate({ scale: [1.25, 1] }, { duration: 500, easing: "ease-out" });
  }

  showTally(matches) {
    const wins = this.slide.pairing.teams.map((seed) => matches.filter((one) => one.winner === seed).length);
    this.tally.textContent = `Matches won: ${wins.join("–")}`;
  }

  finish() {
    const { match, teams } = this;
    const words = ([side, text]) => [side ? nameOf(teams[match[side]]) : "", text];
    const { headline, reason } = this.playback?.end ?? {
      headline: match.winner ? [match.winner === match.red ? "red" : "blue", " wins"] : ["", "No winner"],
      reason: ["", "The replay is no longer available"],
    };
    const detail = match.ruling ? [`Correction: ${match.ruling}`] : words(reason);
    this.area.append(box("match-result", element("h1", {}, ...words(headline)), element("p", {}, ...detail)));
    this.showTally([...this.slide.earlier, match]);
    this.isOver = true;
    this.onEnd();
  }
}
