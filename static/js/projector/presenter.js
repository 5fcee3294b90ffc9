// Runs the slides: it shows one, and moves on at a key press or when its time is up.
import { MatchSlide } from "./match.js";
import { box } from "./parts.js";
import { STILLS } from "./stills.js";

const BEFORE_MATCH = 1.5; // Seconds before the first move, which count towards the slide's still time.

export class Presenter {
  // `onPlace(slide, frame)` is called whenever the slide's index or the match's frame changes.
  constructor(stage, show, { slides, pace, isAutomatic, onPlace }) {
    Object.assign(this, { stage, show, slides, pace, isAutomatic, onPlace, isPaused: false });
  }

  goTo(index, frame = 0) {
    this.close();
    this.index = Math.max(0, Math.min(this.slides.length - 1, index));
    const slide = this.slides[this.index];
    if (slide.kind === "match") {
      this.match = new MatchSlide(this.show, slide, this.pace, { onFrame: (at) => this.onPlace(this.index, at), onEnd: () => this.proceed() });
    }
    this.stage.replaceChildren(box(`slide slide-${slide.kind}`, ...(this.match?.elements ?? STILLS[slide.kind](this.show, slide))));
    this.onPlace(this.index, frame);
    this.match?.open(frame);
    this.proceed();
  }

  // Start whatever comes next by itself: the match, or in an automatic show the next slide.
  proceed() {
    clearTimeout(this.timer);
    if (this.isPaused) return;
    const after = (seconds, action) => {
      this.timer = setTimeout(action, 1000 * seconds);
    };
    const still = this.slides[this.index].seconds * this.pace.still;
    if (this.match && !this.match.isOver) after(this.match.frame ? 0 : BEFORE_MATCH, () => this.match.play());
    else if (this.isAutomatic) after(this.match ? still - BEFORE_MATCH : still, () => this.next());
  }

  next() {
    if (this.match && !this.match.isOver) this.match.skip();
    else if (this.index < this.slides.length - 1) this.goTo(this.index + 1);
  }

  previous() {
    this.goTo(this.index - 1);
  }

  setPaused(isPaused) {
    this.isPaused = isPaused;
    this.match?.pause();
    this.proceed();
  }

  close() {
    clearTimeout(this.timer);
    this.match?.close();
    this.match = null;
  }
}
