// A match on the page: board, clock, timeline, controls, and the notes of teams.
//
//   const player = new Player(element, film, { own: ["red"], notes: { red: async () => document } });
//
// `film` is a film document. `own` are the sides whose loss the viewer opens at. `notes` has for each
// side that the visitor may read a function that brings its notes; it is called when they are asked
// for. `address: true` lets #move=236 in the page's address say where to begin. `above()` may say how many
// pixels of the screen the page needs above it.
import { moveInAddress, withMove } from "./url-hash.js";
import { Board } from "./board.js";
import { Clock } from "./clock.js";
import { Controls, listen } from "./controls.js";
import { element } from "./elements.js";
import { Film } from "./playback.js";
import { NotesPanel } from "./debug-panel.js";
import { Summary } from "./summary.js";
import { Teller } from "./screen-reader.js";
import { Timeline } from "./timeline.js";

const A_FEW_MOVES = 16;
const READABLE = 300; // ms
const SMALL = 600; // px: a screen that the board and what plays it need for themselves
const LOWEST = 200; // px

export class Player {
  constructor(place, film, { own = [], notes = {}, address = false, above = () => null } = {}) {
    this.element = place;
    this.film = new Film(film);
    this.own = own;
    this.above = above;
    this.address = address;
    this.board = new Board(this.film);
    this.teller = new Teller(this.film, this.board.canvas);
    this.clock = new Clock(this.film.moves, (frame, since) => this.show(frame, since), () => this.changed());
    this.timeline = new Timeline(this.film, (move) => this.jump(move));
    this.controls = new Controls(this);
    this.summary = new Summary(this.film, (move) => this.jump(move));
    this.panel = new NotesPanel(this, notes);
    this.words = element("p", { className: "viewer-words", role: "status" });
    this.stage = element("div", { className: "viewer-stage" }, this.summary.line, ...[this.summary.fault ?? []].flat(), this.board.element);
    this.deck = element("div", { className: "viewer-deck" }, this.timeline.element, this.controls.element, this.controls.keys);
    this.whole = element("div", { className: "viewer-whole" }, this.stage, this.deck);
    const below = element("div", { className: "viewer-below" }, this.words, this.summary.element, this.teller.description, this.teller.news);
    this.main = element("div", { className: "viewer-main" }, this.whole, below);
    place.classList.add("viewer");
    place.tabIndex = -1;
    place.replaceChildren(element("div", { className: "viewer-frame" }, this.main, this.panel.element));
    listen(this);
    this.open();
  }

  open() {
    const observer = new ResizeObserver(() => this.fit());
    for (const part of [this.stage, this.deck]) observer.observe(part);
    const fit = () => this.fit();
    window.addEventListener("resize", fit);
    this.close = () => { // for a page that goes on without it
      this.clock.pause();
      observer.disconnect();
      window.removeEventListener("resize", fit);
    };
    if (this.address) window.addEventListener("hashchange", () => this.jump(this.addressed() ?? this.clock.frame));
    this.fit();
    this.jump(this.addressed() ?? this.begin());
  }

  // More of a match that is being played: its film so far. Notes are asked for again.
  grow(film, isOver) {
    Object.assign(this.film, new Film(film));
    Object.assign(this.clock, { last: this.film.moves, expectsMore: !isOver });
    const old = this.summary;
    this.summary = new Summary(this.film, (move) => this.jump(move));
    old.fault?.remove();
    old.line.replaceWith(this.summary.line, ...[this.summary.fault ?? []].flat());
    old.element.replaceWith(this.summary.element);
    this.timeline.fill([]);
    this.panel.notes = {};
    this.panel.open(this.panel.side);
  }

  // The move that the address of the page names, if it is for this player.
  addressed() {
    return this.address ? moveInAddress() : null;
  }

  // A match that a fault decided begins there, a lost one a little before what decided it.
  begin() {
    const { decided, end, fault } = this.film;
    if (fault) return fault[0];
    const isLost = end.winner && this.own.some((side) => side !== end.winner);
    return isLost && decided ? Math.max(0, decided.move - A_FEW_MOVES) : 0;
  }

  fit() {
    const { clientWidth, clientHeight } = this.board.element;
    const isLarge = document.fullscreenElement === this.element;
    if (this.board.fit(clientWidth, isLarge ? clientHeight : this.room())) this.show(this.clock.frame, this.clock.since);
  }

  // How high the board may be, so that it and all that plays it are on the screen at once: below the
  // head of the page, or instead of it on a phone.
  room() {
    const page = document.documentElement;
    const isSmall = Math.min(page.clientWidth, page.clientHeight) < SMALL;
    const above = this.above() ?? (isSmall ? 0 : this.whole.getBoundingClientRect().top + window.scrollY);
    const covered = parseFloat(getComputedStyle(page).scrollPaddingBottom) || 0;
    const others = this.whole.offsetHeight - this.board.element.offsetHeight;
    return Math.max(LOWEST, page.clientHeight - above - covered - others);
  }

  // The match begins to play or stops, or has another speed.
  changed() {
    this.controls.update();
    if (this.clock.playing) this.bring(this.clock.still ? "auto" : "smooth");
  }

  // The page goes to where the board and all that plays it are seen.
  bring(behavior = "auto") {
    this.fit();
    this.whole.scrollIntoView({ block: "nearest", behavior });
  }

  // The clock of two matches may be beyond the end of this one.
  show(asked, since) {
    const frame = Math.min(asked, this.film.moves);
    const isNew = frame !== this.shown;
    if (isNew) this.layer = this.panel.layer(frame);
    this.board.draw(frame, since, this.layer);
    this.tell(frame);
    if (!isNew) return;
    this.shown = frame;
    this.timeline.show(frame);
    this.controls.show(frame);
    this.summary.show(frame);
  }

  // Text that changes with every move cannot be read: while the match plays, some of it is enough.
  tell(frame) {
    const now = performance.now();
    if (frame === this.told || (this.clock.playing && now - this.toldAt < READABLE)) return;
    Object.assign(this, { told: frame, toldAt: now });
    this.panel.show(frame);
    this.teller.show(frame, this.clock.playing);
  }

  // Everything again, because something else than the frame changed.
  refresh() {
    this.shown = this.told = null;
    this.show(this.clock.frame, this.clock.since);
  }

  jump(move) {
    this.clock.pause();
    this.clock.jump(move);
  }

  // The next (or last) time that one of my agents chooses.
  turn(way) {
    const mine = this.panel.followed();
    let frame = this.clock.frame + way;
    while (frame > 0 && frame < this.film.moves && !mine.includes(this.film.turnAt(frame))) frame += way;
    this.jump(frame);
  }

  moment(way) {
    this.jump(this.timeline.beside(this.clock.frame, way) ?? this.clock.frame);
  }

  link() {
    const link = withMove(this.clock.frame);
    if (this.address) window.history.replaceState(null, "", link);
    return link;
  }

  large() {
    if (document.fullscreenElement) document.exitFullscreen();
    else this.element.requestFullscreen?.();
  }

  say(words) {
    this.words.textContent = words;
  }
}
