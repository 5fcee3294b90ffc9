// Screen reader support: a description of the board that is kept up to date, and a polite live region that
// announces events. During playback, only the latest event is announced, once every few seconds.
import { element } from "./elements.js";
import { formatSentence } from "./summary.js";

const ANNOUNCE_INTERVAL_MS = 4000; // Minimum time between two announcements during playback.
// When the match is paused, its state is announced after this long without a move.
const SETTLE_DELAY_MS = 400;

let boards = 0;

export class Announcer {
  constructor(player) {
    const { playback, board: { canvas } } = player;
    Object.assign(this, { player, playback });
    this.announcedAt = -Infinity;
    boards += 1;
    this.description = element("p", { className: "unseen", id: `viewer-told-${boards}` });
    this.liveRegion = element("p", { className: "unseen", role: "status" });
    canvas.setAttribute("aria-label", `${playback.team("red")} (red) vs ${playback.team("blue")} (blue) on the layout ${playback.layout_name}`);
    canvas.setAttribute("aria-describedby", this.description.id);
  }

  show(frame, isPlaying) {
    const { playback, announcedFrame = frame } = this;
    const isNew = this.announcedFrame !== undefined && frame !== announcedFrame;
    const happened = playback.moments.filter(([move]) => move <= frame);
    const latest = happened.length ? ` Latest event, at move ${happened.at(-1)[0]}: ${happened.at(-1)[3]}.` : "";
    this.description.textContent = `Move ${frame} of ${playback.moves}. ${this.describeScore(frame)}${latest}`;
    clearTimeout(this.timer);
    this.announcedFrame = announcedFrame;
    if (!isNew) return;
    if (!isPlaying) this.timer = setTimeout(() => this.announce(frame, this.describePaused(frame)), SETTLE_DELAY_MS);
    else if (happened.at(-1)?.[0] > announcedFrame && performance.now() - this.announcedAt > ANNOUNCE_INTERVAL_MS) this.announce(frame, `${happened.at(-1)[3]}.`);
  }

  announce(frame, message) {
    Object.assign(this, { announcedFrame: frame, announcedAt: performance.now() });
    this.liveRegion.textContent = message;
  }

  // Return the announcement for a paused match: the events in this frame, and the score if it has changed.
  // The page around a pane announces the result itself.
  describePaused(frame) {
    const { playback } = this;
    const sentences = playback.moments.filter(([move]) => move === frame).map(([, , , text]) => ` ${text}.`);
    const hasScoreChanged = playback.score[frame] !== playback.score[this.announcedFrame];
    if (this.player.isResultAt(frame) ? !this.player.isPane : hasScoreChanged) sentences.push(` ${this.describeScore(frame)}`);
    return `Move ${frame}.${sentences.join("")}`;
  }

  describeScore(frame) {
    if (this.player.isResultAt(frame)) return `${formatSentence(this.playback, this.playback.end.headline)}.`;
    const score = this.playback.score[frame];
    return score ? `${this.playback.team(score > 0 ? "red" : "blue")} leads by ${Math.abs(score)}.` : "The score is tied.";
  }
}
