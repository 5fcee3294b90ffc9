// The playback clock, which plays, pauses, steps and jumps. The clock tracks the current frame and the time
// since that frame started, measured in moves.
import { GLIDE_MOVES } from "./agents.js";

export const SPEEDS = [0.25, 0.5, 1, 2, 4, 8, 16];
export const MOVES_PER_SECOND = 12;
// Maximum time by which one tick advances the playback. Time that a hidden or busy page loses beyond this
// limit is dropped, so no move is skipped at speeds up to 1x.
const MAX_TICK_MS = 1000 / MOVES_PER_SECOND;

export class Clock {
  // `show(frame, elapsed)` is called whenever the board must be redrawn. `onChange()` is called when playback
  // starts, stops or changes speed.
  constructor(lastFrame, show, onChange) {
    Object.assign(this, { lastFrame, show, onChange, frame: 0, elapsed: GLIDE_MOVES, speed: 1, playing: false });
    this.reducedMotion = window.matchMedia("(prefers-reduced-motion: reduce)").matches;
    this.tick = this.tick.bind(this);
  }

  jump(frame) {
    this.frame = Math.max(0, Math.min(this.lastFrame, Math.round(frame)));
    this.elapsed = GLIDE_MOVES;
    this.show(this.frame, this.elapsed);
  }

  step(moves) {
    this.pause();
    this.jump(this.frame + moves);
  }

  toggle() {
    if (this.playing) this.pause();
    else this.play();
  }

  play() {
    if (this.playing) return;
    if (this.frame === this.lastFrame && !this.expectsMore) this.jump(0);
    this.elapsed = 0;
    this.playing = true;
    this.onChange();
    this.run();
  }

  // Pause the playback. Agents that are between two cells still finish their step.
  pause() {
    if (!this.playing) return;
    this.playing = false;
    this.onChange();
  }

  setSpeed(speed) {
    this.speed = speed;
    this.onChange();
  }

  run() {
    if (this.frameRequest) return;
    this.lastTick = performance.now();
    this.frameRequest = requestAnimationFrame(this.tick);
  }

  tick(now) {
    this.frameRequest = 0;
    const moves = (Math.min(MAX_TICK_MS, Math.max(0, now - this.lastTick)) / 1000) * MOVES_PER_SECOND * this.speed;
    this.lastTick = now;
    this.advance(moves);
    this.show(this.frame, this.reducedMotion ? GLIDE_MOVES : this.elapsed);
    if (this.playing || this.elapsed < GLIDE_MOVES) this.frameRequest = requestAnimationFrame(this.tick);
  }

  advance(moves) {
    this.elapsed += moves;
    if (!this.playing) return;
    const whole = Math.min(Math.floor(this.elapsed), this.lastFrame - this.frame);
    this.frame += whole;
    this.elapsed -= whole;
    if (this.frame < this.lastFrame) return;
    if (this.expectsMore) this.elapsed = Math.min(this.elapsed, GLIDE_MOVES);
    else this.pause();
  }
}
