// Shows a match in the viewer and its output in the console while the match is being played. Each update
// contains every move played so far.
import { Board } from "../viewer/board.js";
import { element } from "../viewer/elements.js";
import { Film } from "../viewer/playback.js";
import { loadModule } from "./lazy-modules.js";
import { byId, isSideBySide } from "./page.js";
import { isPanelOpen } from "./panels.js";

const STATUS_HEIGHT = 52; // Pixels kept free above the board on narrow screens, for the match's outcome.
const SUMMARY_HEIGHT = 64; // Pixels kept free below the controls on wide screens.
const PREVIEW_PADDING = 20;

class LiveViewer {
  speed = 4;

  constructor(container) {
    this.container = container;
    new ResizeObserver(() => requestAnimationFrame(() => this.fit())).observe(container);
  }

  get isReady() {
    return Boolean(this.Player);
  }

  // Load the player and the console. Until then, the viewer can only preview a layout.
  async prepare(signal) {
    const [{ Player }, { OutputConsole }] = await Promise.all([loadModule("../viewer/player.js", signal), loadModule("./console.js", signal)]);
    this.Player = Player;
    this.console ??= new OutputConsole((move) => this.jumpFromConsole(move));
  }

  // Show the layout without agents. Does nothing once a match has been shown.
  preview(name, layout) {
    if (this.player) return;
    const board = this.previewBoard = new Board(Film.empty(layout));
    board.canvas.setAttribute("aria-label", `Preview of the layout ${name}. Press Shift and an arrow key for coordinates.`);
    board.canvas.tabIndex = 0;
    board.canvas.addEventListener("keydown", (event) => board.cursor.handleKey(event, { x: 1, y: 1 }));
    this.container.replaceChildren(board.element);
    this.fit();
  }

  fit() {
    if (this.player) return this.player.fit();
    const { clientWidth, clientHeight } = this.container;
    const height = isSideBySide() ? Math.min(clientWidth, clientHeight) : clientWidth;
    if (this.previewBoard?.fit(clientWidth - PREVIEW_PADDING, height - PREVIEW_PADDING)) this.previewBoard.draw(0, 0, null);
  }

  // Prepare for a new match, which starts with the next update.
  clear(side) {
    Object.assign(this, { side, isNew: true });
    this.player?.clock.pause();
    this.console.clear();
  }

  show(update, isOver) {
    const { isNew } = this;
    this.load(update, isOver);
    const { player } = this;
    if (isNew) player.revealBoard();
    if (isNew && !player.clock.reducedMotion) player.clock.play();
    if (update.divergence && !player.divergence) {
      player.markDivergence(update.divergence);
      player.jump(update.divergence[0]);
    }
    if (isOver && player.playback.fault) player.jump(player.playback.fault[0]);
  }

  // Show a finished match, paused at its error or shortly before its deciding moment.
  showRecording(match, side) {
    this.clear(side);
    this.load(match, true);
  }

  // Mark the current match as stopped early, because no more updates will arrive.
  markStopped() {
    if (this.isNew) return;
    const { film } = this.update;
    this.player.extend({ ...film, end: { ...film.end, headline: ["", "Match stopped early"] } }, true);
  }

  load(update, isOver) {
    this.update = update;
    // The Results tab stays open while the user watches finished matches from it.
    const keepTab = Boolean(update.fault) || (this.isNew && isOver && isPanelOpen("results"));
    if (this.isNew) this.createPlayer();
    this.player.extend(update.film, isOver);
    this.console.show(Object.values(update.notes), keepTab);
  }

  createPlayer() {
    const { container } = this;
    this.isNew = false;
    this.speed = this.player?.clock.speed ?? this.speed;
    this.player?.close();
    const logLoaders = Object.fromEntries(Object.keys(this.update.notes).map((side) => [side, () => this.update.notes[side]]));
    const above = () => (isSideBySide() ? container.getBoundingClientRect().top + window.scrollY + SUMMARY_HEIGHT : STATUS_HEIGHT);
    const onFrame = (frame) => this.console.showFrame(frame, !this.player?.clock.playing && frame < this.update.film.moves);
    container.replaceChildren(element("div"));
    this.player = new this.Player(container.firstChild, this.update.film, { own: [this.side], logLoaders, above, onFrame });
    this.player.panel.open(this.side);
    this.player.clock.setSpeed(this.speed);
    performance.mark("match-shown");
  }

  jumpFromConsole(move) {
    this.player.jump(move);
    if (isSideBySide()) this.player.revealBoard();
  }
}

export const viewer = new LiveViewer(byId("screen"));
