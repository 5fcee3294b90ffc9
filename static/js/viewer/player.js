// The viewer for one match, which combines the board, clock, timeline, controls and debug panel.
//
//     const player = new Player(element, playback, { own: ["red"], logLoaders: { red: async () => log } });
//
// `playback` is a playback document. The options are:
// - own: the visitor's sides. If one of them did not win, the viewer opens shortly before the reason.
// - logLoaders: for each side whose debug log the visitor may read, a function that loads it on demand.
// - editorUrls: for each such side, the URL of the page that debugs the match in the editor, if there is one.
// - useUrlHash: if true, #move=236 in the page's URL selects the move to show.
// - isPane: if true, the viewer is one pane of a page that sets the board's height and reports the result
//   itself. The debug panel is then part of the details.
// - onFrame: a function that is called with the frame whenever the debug panel moves to another frame.
import { moveFromHash, urlWithMove } from "./url-hash.js";
import { Board } from "./board.js";
import { Clock } from "./clock.js";
import { Controls, bindKeys } from "./controls.js";
import { element, icon } from "./elements.js";
import { Film } from "./playback.js";
import { DebugPanel } from "./debug-panel.js";
import { Summary } from "./summary.js";
import { Announcer } from "./screen-reader.js";
import { Timeline } from "./timeline.js";

const LEAD_IN_MOVES = 16;
const TEXT_INTERVAL_MS = 300;
const SMALL_SCREEN = 600; // Pixels. On smaller screens, the board and its controls fill the whole screen.
const ONE_COLUMN = "(max-width: 760px)"; // As in viewer.css.
const MIN_BOARD_HEIGHT = 200; // Pixels.

export class Player {
  constructor(container, playback, { own = [], logLoaders = {}, editorUrls = {}, useUrlHash = false, isPane = false, onFrame = () => {} } = {}) {
    this.element = container;
    this.playback = new Film(playback);
    this.own = own;
    this.isPane = isPane;
    this.onFrame = onFrame;
    this.useUrlHash = useUrlHash;
    this.board = new Board(this.playback);
    this.announcer = new Announcer(this);
    this.clock = new Clock(this.playback.moves, (frame, elapsed) => this.show(frame, elapsed), () => this.onClockChange());
    this.timeline = new Timeline(this.playback, (move) => this.jump(move));
    this.controls = new Controls(this);
    this.summary = new Summary(this);
    this.panel = new DebugPanel(this, logLoaders, editorUrls);
    this.status = element("p", { className: "viewer-words", role: "status" });
    this.stage = element("div", { className: "viewer-stage" }, this.summary.line, this.board.element);
    this.deck = element("div", { className: "viewer-deck" }, this.timeline.element, this.controls.element);
    this.whole = element("div", { className: "viewer-whole" }, this.stage, this.deck);
    this.details = element("section", { className: "viewer-details", hidden: true, "aria-label": "Details" }, this.timeline.charts, this.timeline.legend, this.controls.keys);
    this.main = element("div", { className: "viewer-main" }, this.whole, this.details, this.announcer.description, this.announcer.liveRegion);
    container.classList.add("viewer");
    container.tabIndex = -1;
    const frame = element("div", { className: "viewer-frame" }, this.main);
    container.replaceChildren(frame);
    if (isPane) this.controls.keys.before(this.panel.element);
    else {
      // On a phone, the summary begins below the first screen.
      const ownFinding = matchMedia(ONE_COLUMN).matches && own.map((side) => this.summary.findings[side]).find(Boolean);
      this.summary.line.after(this.summary.fault ?? (ownFinding || ""));
      this.main.append(this.status);
      const parts = [this.summary.element, this.panel.element];
      // After a forfeit, the error in the panel matters more than the figures.
      frame.append(element("div", { className: "viewer-beside" }, ...(this.playback.fault ? parts.reverse() : parts)));
    }
    bindKeys(this);
    this.open();
  }

  open() {
    const observer = new ResizeObserver(() => this.fit());
    for (const part of [this.isPane ? this.board.element : this.stage, this.deck]) observer.observe(part);
    const fit = () => this.fit();
    window.addEventListener("resize", fit);
    // Release the player's resources. Call this if the player is removed from a page that stays open.
    this.close = () => {
      this.clock.pause();
      observer.disconnect();
      window.removeEventListener("resize", fit);
    };
    if (this.useUrlHash) window.addEventListener("hashchange", () => this.jump(this.moveFromUrl() ?? this.clock.frame));
    this.fit();
    this.jump(this.moveFromUrl() ?? this.initialFrame());
  }

  // Replace a pane's playback with a longer one, for a match that is still running. The debug logs are reloaded.
  extend(playback, isOver) {
    Object.assign(this.playback, new Film(playback));
    Object.assign(this.clock, { lastFrame: this.playback.moves, expectsMore: !isOver });
    const old = this.summary;
    this.summary = new Summary(this);
    old.line.replaceWith(this.summary.line);
    this.timeline.fill([]);
    this.panel.logs = {};
    this.panel.open(this.panel.side);
  }

  // Mark the move at which this match first differs from a recorded one, on the timeline and under the board.
  markDivergence([move, agent, text]) {
    const link = element("button", { type: "button", className: "link" }, `Move ${move}`);
    link.addEventListener("click", () => this.jump(move));
    this.divergence = { move, caption: element("p", { className: "viewer-divergence" }, icon("parting"), element("span", {}, link, `: ${text}.`)) };
    this.stage.append(this.divergence.caption);
    this.timeline.add([move, "parting", agent, text]);
    this.refresh();
  }

  // Return true if `frame` shows the result instead of the lead. A pane's match may be unfinished, so a pane
  // shows only a forfeit, which overrules the score.
  isResultAt(frame) {
    return frame === this.playback.moves && (!this.isPane || Boolean(this.playback.fault));
  }

  // Return the move given in the page's URL, or null if there is none or this player ignores the URL.
  moveFromUrl() {
    return this.useUrlHash ? moveFromHash() : null;
  }

  // Return the frame to open at. A forfeited match opens at the agent's error, and a match that the visitor
  // did not win opens shortly before its finding, or else before the move after which the winner kept the lead.
  initialFrame() {
    const { decided, end, fault } = this.playback;
    if (fault) return fault[0];
    const isLost = end.winner && this.own.some((side) => side !== end.winner);
    const moment = this.own.map((side) => this.playback.finding(side)).find(Boolean) ?? (isLost && decided);
    return moment ? Math.max(0, moment.move - LEAD_IN_MOVES) : 0;
  }

  fit() {
    const { clientWidth, clientHeight } = this.board.element;
    const hasFixedHeight = this.isPane || document.fullscreenElement === this.element;
    if (this.board.fit(clientWidth, hasFixedHeight ? clientHeight : this.maxBoardHeight())) this.show(this.clock.frame, this.clock.elapsed);
  }

  // Return the maximum board height at which the board and its controls fit on the screen together. The page
  // header stays visible above them, except on phones.
  maxBoardHeight() {
    const page = document.documentElement;
    const isSmall = Math.min(page.clientWidth, page.clientHeight) < SMALL_SCREEN;
    const above = isSmall ? 0 : this.whole.getBoundingClientRect().top + window.scrollY;
    const covered = parseFloat(getComputedStyle(page).scrollPaddingBottom) || 0;
    const others = this.whole.offsetHeight - this.board.element.offsetHeight;
    return Math.max(MIN_BOARD_HEIGHT, page.clientHeight - above - covered - others);
  }

  // Update the controls after playback starts, stops or changes speed.
  onClockChange() {
    this.controls.update();
    if (this.clock.playing) this.revealBoard(this.clock.reducedMotion ? "auto" : "smooth");
  }

  // Return true if the controls, which stay in view on a phone, hide the end of the board.
  isBoardCovered() {
    const board = this.board.element.getBoundingClientRect(), { top } = this.deck.getBoundingClientRect();
    return board.top < top && top < board.bottom - 1;
  }

  // Scroll the page so that the board and its controls are visible.
  revealBoard(behavior = "auto") {
    this.fit();
    this.whole.scrollIntoView({ block: "nearest", behavior });
  }

  // Show a frame. A clock that is shared by two matches may request a frame beyond the end of this match.
  show(requested, elapsed) {
    const frame = Math.min(requested, this.playback.moves);
    const isNew = frame !== this.shownFrame;
    if (isNew) this.layer = this.panel.layer(frame);
    this.board.draw(frame, elapsed, this.layer);
    this.updateText(frame);
    if (!isNew) return;
    this.shownFrame = frame;
    this.timeline.show(frame);
    this.controls.show(frame);
    this.summary.show(frame, this.isResultAt(frame));
    this.divergence?.caption.classList.toggle("viewer-reached", frame >= this.divergence.move);
  }

  // Update the debug panel and the screen reader text. Updates are throttled during playback, because text
  // that changes with every move is unreadable.
  updateText(frame) {
    const now = performance.now();
    if (frame === this.textFrame || (this.clock.playing && now - this.textUpdatedAt < TEXT_INTERVAL_MS)) return;
    Object.assign(this, { textFrame: frame, textUpdatedAt: now });
    this.panel.show(frame);
    this.onFrame(frame);
    this.announcer.show(frame, this.clock.playing);
  }

  // Redraw everything, after something other than the frame has changed.
  refresh() {
    this.shownFrame = this.textFrame = null;
    this.show(this.clock.frame, this.clock.elapsed);
  }

  jump(move) {
    this.clock.pause();
    this.clock.jump(move);
  }

  // Jump to a move from a link that may be far from the board.
  showMove(move) {
    this.jump(move);
    this.revealBoard();
  }

  // Play from shortly before `move`.
  watch(move) {
    this.jump(Math.max(0, move - LEAD_IN_MOVES));
    this.clock.play();
  }

  // Jump to the next (`direction` 1) or previous (-1) turn of the followed team.
  jumpToTurn(direction) {
    const followed = this.panel.followed();
    let frame = this.clock.frame + direction;
    while (frame > 0 && frame < this.playback.moves && !followed.includes(this.playback.turnAt(frame))) frame += direction;
    this.jump(frame);
  }

  jumpToEvent(direction) {
    this.jump(this.timeline.adjacentEvent(this.clock.frame, direction) ?? this.clock.frame);
  }

  link() {
    const link = urlWithMove(this.clock.frame);
    if (this.useUrlHash) window.history.replaceState(null, "", link);
    return link;
  }

  toggleDetails(isOpen = this.details.hidden) {
    this.details.hidden = !isOpen;
    this.controls.details.setAttribute("aria-expanded", String(isOpen));
    if (isOpen) this.details.scrollIntoView({ block: "nearest" });
  }

  toggleFullscreen() {
    if (document.fullscreenElement) document.exitFullscreen();
    else this.element.requestFullscreen?.();
  }

  showStatus(message) {
    this.status.textContent = message;
  }
}
