// Which frame is shown, and how long already: plays, pauses, steps and jumps.
import { GLIDE } from "./agents.js";

export const SPEEDS = [0.25, 0.5, 1, 2, 4, 8, 16];
const MOVES_A_SECOND = 12;
// What a page that was hidden or busy does not catch up with: so no move is left out up to 1x.
const LONGEST = 1000 / MOVES_A_SECOND;

export class Clock {
  // `show(frame, since)` is called whenever there is something new to see, `changed()` when it
  // begins or ends to play or has another speed.
  constructor(last, show, changed) {
    Object.assign(this, { last, show, changed, frame: 0, since: GLIDE, speed: 1, playing: false });
    this.still = window.matchMedia("(prefers-reduced-motion: reduce)").matches;
    this.tick = this.tick.bind(this);
  }

  jump(frame) {
    this.frame = Math.max(0, Math.min(this.last, Math.round(frame)));
    this.since = GLIDE;
    this.show(this.frame, this.since);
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
    if (this.frame === this.last && !this.expectsMore) this.jump(0);
    this.since = 0;
    this.playing = true;
    this.changed();
    this.run();
  }

  // Whoever is on the way to a cell still gets there.
  pause() {
    if (!this.playing) return;
    this.playing = false;
    this.changed();
  }

  setSpeed(speed) {
    this.speed = speed;
    this.changed();
  }

  run() {
    if (this.asked) return;
    this.before = performance.now();
    this.asked = requestAnimationFrame(this.tick);
  }

  tick(now) {
    this.asked = 0;
    const moves = (Math.min(LONGEST, Math.max(0, now - this.before)) / 1000) * MOVES_A_SECOND * this.speed;
    this.before = now;
    this.advance(moves);
    this.show(this.frame, this.still ? GLIDE : this.since);
    if (this.playing || this.since < GLIDE) this.asked = requestAnimationFrame(this.tick);
  }

  advance(moves) {
    this.since += moves;
    if (!this.playing) return;
    const whole = Math.min(Math.floor(this.since), this.last - this.frame);
    this.frame += whole;
    this.since -= whole;
    if (this.frame < this.last) return;
    if (this.expectsMore) this.since = Math.min(this.since, GLIDE);
    else this.pause();
  }
}
