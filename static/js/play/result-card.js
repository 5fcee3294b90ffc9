// The card on the board that gives a match's result and the next step.
import { element, icon } from "../viewer/elements.js";
import { button } from "./report.js";

export class ResultCard {
  element = element("div", { className: "play-result-region", role: "status" });

  // Show a result whenever the playback is at `frame`. `reveal()` returns { title, tone, text, step }, where
  // `step` is { label, action }. It is called once, as late as possible, so it may record the result elsewhere.
  offer(frame, reveal) {
    this.clear();
    Object.assign(this, { frame, reveal, card: null, isReached: false });
  }

  showFrame(frame) {
    if (this.isReached === (frame === this.frame)) return;
    this.isReached = frame === this.frame;
    if (!this.isReached) return this.dismiss();
    this.settle();
    this.element.replaceChildren(this.card);
  }

  // Call `reveal` if that has not happened yet. A win counts even if the user does not watch it to the end.
  settle() {
    if (this.reveal) this.card ??= this.render(this.reveal());
  }

  clear() {
    this.settle();
    this.dismiss();
    this.frame = null;
  }

  dismiss() {
    if (this.element.contains(document.activeElement)) this.element.closest(".viewer").focus({ preventScroll: true });
    this.element.replaceChildren();
  }

  focus() {
    this.element.querySelector("button")?.focus();
  }

  render({ title, tone, text, step }) {
    const close = button(icon("death"), () => this.dismiss(), "viewer-button");
    close.setAttribute("aria-label", "Dismiss result");
    const next = button(step.label, step.action, "button button-main");
    return element("div", { className: "play-result" }, element("h2", { className: `tone-${tone}` }, title), text ? element("p", {}, text) : "", next, close);
  }
}
