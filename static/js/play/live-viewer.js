// Shows a match in the viewer and its output in the console while the match is being played. Each update
// contains every move played so far.
import { element } from "../viewer/elements.js";
import { loadModule } from "./lazy-modules.js";
import { byId } from "./page.js";
import { isPanelOpen } from "./panels.js";
import { Preview } from "./preview.js";
import { ResultCard } from "./result-card.js";
import { restorePane } from "./splitter.js";

class LiveViewer {
  speed = 4;
  result = new ResultCard();

  constructor(container) {
    this.container = container;
    new ResizeObserver(() => requestAnimationFrame(() => this.start?.fit())).observe(container);
  }

  get isReady() {
    return Boolean(this.Player);
  }

  // Load the player and the console. Until then, the viewer can only preview a layout.
  async prepare(signal) {
    const [{ Player }, { OutputConsole }] = await Promise.all([loadModule("../viewer/player.js", signal), loadModule("./console.js", signal)]);
    this.Player = Player;
    this.console ??= new OutputConsole((move) => this.player.jump(move));
  }

  // Show the start of a match with these settings. Does nothing once a match has been shown.
  preview(settings) {
    if (this.player) return;
    this.start = new Preview(settings);
    this.container.replaceChildren(this.start.element);
    this.start.fit();
  }

  // Prepare for a new match, which starts with the next update.
  clear(side) {
    Object.assign(this, { side, isNew: true });
    this.player?.clock.pause();
    restorePane(byId("split-rows"));
    this.console.clear();
    this.result.clear();
  }

  show(update, isOver) {
    const { isNew } = this;
    this.load(update, isOver);
    const { player } = this;
    if (isNew) {
      player.jump(0);
      player.timeline.revealUntil(0);
      player.revealBoard();
    }
    if (isNew && !player.clock.reducedMotion) player.clock.play();
    if (update.divergence && !player.divergence) {
      player.markDivergence(update.divergence);
      player.jump(update.divergence[0]);
    }
    if (isOver && player.playback.fault) player.jump(player.playback.fault[0]);
  }

  // Show the result card when the playback reaches `frame` (see result-card.js). With reduced motion, the
  // playback does not start by itself, so it skips to that frame.
  offerResult(reveal, frame = this.update.film.moves) {
    const { clock } = this.player;
    // A match that left its recording was finished by another opponent, so its figures would mislead.
    this.result.offer(frame, () => (this.update.divergence ? reveal() : this.withAnalysis(reveal())));
    if (clock.reducedMotion && !clock.playing && !clock.frame) clock.jump(frame);
    this.result.showFrame(clock.frame);
  }

  withAnalysis(result) {
    const finding = this.player.playback.finding(this.side);
    const text = [finding?.text, finding?.tip, result.text].filter(Boolean).join(" ");
    return { ...result, text, table: this.player.summary.table };
  }

  skipToResult() {
    this.player.jump(this.result.frame);
    this.result.focus();
  }

  // Play from `frame`. The default is shortly before the reason for a loss.
  watchFrom(frame = this.player.initialFrame()) {
    this.player.jump(frame);
    this.player.clock.play();
  }

  // Show a finished match, paused at its error or shortly before the reason for a loss.
  showRecording(match, side) {
    this.clear(side);
    this.load(match, true);
  }

  // Mark the current match as stopped early, because no more updates will arrive.
  markStopped() {
    if (!this.isNew) this.player.extend(this.update.film, true);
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
    Object.assign(this, { isNew: false, start: null });
    const hasDetails = this.player?.details.hidden === false;
    this.speed = this.player?.clock.speed ?? this.speed;
    this.player?.close();
    const logLoaders = Object.fromEntries(Object.keys(this.update.notes).map((side) => [side, () => this.update.notes[side]]));
    const onFrame = (frame) => {
      this.console.showFrame(frame, !this.player?.clock.playing && frame < this.update.film.moves);
      this.result.showFrame(frame);
    };
    container.replaceChildren(element("div"));
    this.player = new this.Player(container.firstChild, this.update.film, { own: [this.side], logLoaders, isPane: true, onFrame });
    this.player.toggleDetails(hasDetails);
    this.player.panel.open(this.side);
    this.player.clock.setSpeed(this.speed);
    performance.mark("match-shown");
  }
}

export const viewer = new LiveViewer(byId("screen"));
