// Shows a match in the viewer while the match is being played. Each update contains the whole match so far.
import { Board } from "../viewer/board.js";
import { element } from "../viewer/elements.js";
import { Film } from "../viewer/playback.js";
import { Player } from "../viewer/player.js";
import { byId } from "./page.js";

// Return the height in pixels to keep visible above the board. That space holds the match's outcome and, when
// the board is next to the editor, the page header.
const above = () => (window.matchMedia("(min-width: 1000px)").matches ? 200 : 52);

class LiveViewer {
  speed = 4;

  constructor(container) {
    this.container = container;
  }

  // Show the layout without agents. Does nothing once a match has been shown.
  preview(name, layout) {
    if (this.player) return;
    const board = new Board(Film.empty(layout));
    board.fit(this.container.clientWidth, this.container.clientWidth);
    board.draw(0, 0, null);
    board.canvas.setAttribute("aria-label", `Preview of the layout ${name}`);
    this.container.replaceChildren(board.canvas);
  }

  // Prepare for a new match, which starts with the next update.
  clear(side) {
    Object.assign(this, { side, isNew: true });
    this.player?.clock.pause();
  }

  show(update, isOver) {
    this.update = update;
    if (this.isNew) this.createPlayer();
    this.player.extend(update.film, isOver);
    if (isOver && this.player.playback.fault) this.player.jump(this.player.playback.fault[0]);
  }

  // Mark the current match as stopped early, because no more updates will arrive.
  markStopped() {
    if (this.isNew) return;
    const { film } = this.update;
    this.player.extend({ ...film, end: { ...film.end, headline: ["", "Match stopped early"] } }, true);
  }

  createPlayer() {
    this.isNew = false;
    this.speed = this.player?.clock.speed ?? this.speed;
    this.player?.close();
    const logLoaders = Object.fromEntries(Object.keys(this.update.notes).map((side) => [side, () => this.update.notes[side]]));
    this.container.replaceChildren(element("div"));
    this.player = new Player(this.container.firstChild, this.update.film, { own: [this.side], logLoaders, above });
    this.player.panel.open(this.side);
    const { clock } = this.player;
    clock.setSpeed(this.speed);
    if (!clock.reducedMotion) clock.play();
    performance.mark("match-shown");
  }
}

export const viewer = new LiveViewer(byId("screen"));
