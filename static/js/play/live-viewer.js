// A match in the viewer while it is played: each part that comes has all of it so far.
import { Board } from "../viewer/board.js";
import { element } from "../viewer/elements.js";
import { Film } from "../viewer/playback.js";
import { Player } from "../viewer/player.js";

// What stays in sight above the board: the outcome and, beside the editor, the head of the page.
const above = () => (window.matchMedia("(min-width: 1000px)").matches ? 200 : 52);

export class Screen {
  speed = 4;

  constructor(place) {
    this.place = place;
  }

  // Until the first match there is the board alone.
  preview(name, layout) {
    if (this.player) return;
    const board = new Board(Film.empty(layout));
    board.fit(this.place.clientWidth, this.place.clientWidth);
    board.draw(0, 0, null);
    board.canvas.setAttribute("aria-label", `Preview of the layout ${name}`);
    this.place.replaceChildren(board.canvas);
  }

  // The next part is of another match.
  clear(side) {
    Object.assign(this, { side, isNew: true });
    this.player?.clock.pause();
  }

  show(part, isOver) {
    this.part = part;
    if (this.isNew) this.begin();
    this.player.grow(part.film, isOver);
    if (isOver && this.player.film.fault) this.player.jump(this.player.film.fault[0]);
  }

  // No more comes of a match that is not over.
  cutOff() {
    if (this.isNew) return;
    const { film } = this.part;
    this.player.grow({ ...film, end: { ...film.end, headline: ["", "Match stopped early"] } }, true);
  }

  begin() {
    this.isNew = false;
    this.speed = this.player?.clock.speed ?? this.speed;
    this.player?.close();
    const notes = Object.fromEntries(Object.keys(this.part.notes).map((side) => [side, () => this.part.notes[side]]));
    this.place.replaceChildren(element("div"));
    this.player = new Player(this.place.firstChild, this.part.film, { own: [this.side], notes, above });
    this.player.panel.open(this.side);
    const { clock } = this.player;
    clock.setSpeed(this.speed);
    if (!clock.still) clock.play();
    performance.mark("match-shown");
  }
}
