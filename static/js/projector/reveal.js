// Tells the server how many results have been shown, so that students can follow (tournament/pipeline/reveal.py).
// The show never waits for this. After a network failure, the latest count is sent again.
const RETRY_MS = 3000;
const TIMEOUT_MS = 10000;

export class Reveal {
  // `report(text)` shows a problem, or clears it if the text is empty.
  constructor(form, report) {
    Object.assign(this, { form, report, wanted: 0, count: Number(form.dataset.count) });
  }

  to(count) {
    this.wanted = Math.max(this.wanted, count);
    if (!this.isBusy && this.wanted > this.count) this.send();
  }

  async send() {
    this.isBusy = true;
    const count = this.wanted;
    const body = new FormData(this.form);
    body.set("count", count);
    body.set("version", this.form.dataset.version);
    try {
      const response = await fetch(this.form.action, { method: "POST", body, redirect: "manual", signal: AbortSignal.timeout(TIMEOUT_MS) });
      if (response.status >= 500) throw new Error(String(response.status));
      if (!response.ok) return this.report(response.status === 409 ? (await response.json()).message : "Students cannot follow. Reload this page.");
      const answer = await response.json();
      this.report(answer.count > count ? "Another projector view is further ahead" : "");
      this.count = Math.max(count, answer.count);
      this.form.hidden = false;
    } catch {
      this.report("Offline: students will catch up");
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
    this.isBusy = false;
    return this.to(count);
  }
}
