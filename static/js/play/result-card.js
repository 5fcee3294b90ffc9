// The card in the Results tab that gives a match's result, its analysis and the next step.
import { element } from "../viewer/elements.js";
import { byId, isSideBySide } from "./page.js";
import { selectPanel } from "./panels.js";
import { button } from "./report.js";

export class ResultCard {
  summary = element("div", { role: "status" });
  element = element("div", { className: "play-result-region" }, this.summary);

  constructor() {
    byId("panel-results").prepend(this.element);
  }

  // Show a result once the playback reaches `frame`. `reveal()` returns { title, tone, text, table, step }, where
  // `step` is { label, action }. It is called once, as late as possible, so it may record the result elsewhere.
  offer(frame, reveal) {
    this.clear();
    Object.assign(this, { frame, reveal, result: null, isDismissed: false });
  }

  showFrame(frame) {
    if (frame !== this.frame || this.summary.firstChild) return;
    this.settle();
    if (this.isDismissed) return;
    // A user who is working in another tab keeps it.
    if (!document.activeElement.closest("#panels [role=tabpanel]")) this.open();
    this.summary.append(this.render(this.result));
    this.element.append(this.result.table ?? "");
    if (!isSideBySide() && !byId("code").contains(document.activeElement)) this.summary.scrollIntoView({ block: "nearest" });
  }

  // Call `reveal` if that has not happened yet. A draft gets its result even if nobody watches to the end.
  settle() {
    if (this.reveal) this.result ??= this.reveal();
  }

  clear() {
    this.settle();
    this.dismiss();
    this.frame = null;
  }

  // Remove the card for good, so that it cannot cover the output of a later task.
  dismiss() {
    this.isDismissed = true;
    if (this.element.contains(document.activeElement)) byId("tab-results").focus({ preventScroll: true });
    this.summary.replaceChildren();
    this.element.replaceChildren(this.summary);
  }

  open() {
    selectPanel("results");
    byId("panel-results").scrollTop = 0;
  }

  focus() {
    this.open();
    this.summary.querySelector("button")?.focus();
  }

  render({ title, tone, text, step }) {
    const heading = element("h2", { className: `tone-${tone}` }, title);
    const next = button(step.label, step.action, "button button-small button-main");
    return element("div", { className: "play-result" }, heading, text ? element("p", {}, text) : "", next);
  }
}
