// Sends a version without leaving the page. On the way to My team the site asks for what is missing: an
// account, a team. What its pages mark with data-step is shown here, so each of these forms is there once.
import { send } from "../post-file.js";
import { zipOf } from "./game.js";

const AWAY = "Cannot reach the site. Your code is still in this browser. Please try again.";
const LOST = "The site did not accept the request. Close this dialog and press Submit again.";

export class HandIn {
  constructor(dialog) {
    this.dialog = dialog;
    [this.lead, this.steps, this.trouble] = ["lead", "steps", "trouble"].map((name) => dialog.querySelector(`[data-${name}]`));
    this.steps.addEventListener("submit", (event) => { event.preventDefault(); this.submit(event.target, event.submitter); });
    this.steps.addEventListener("click", (event) => this.follow(event));
  }

  // `verdict` is a sentence on the check; `sent(address)` gets that of the site's report.
  async open(team, verdict, sent) {
    Object.assign(this, { team, verdict, sent });
    const { team: goal, signUp } = this.dialog.dataset;
    this.steps.replaceChildren();
    this.lead.textContent = verdict;
    this.dialog.showModal();
    await this.visit(`${signUp}?next=${goal}`);
  }

  async visit(address, options) {
    const answer = await fetch(address, { cache: "no-store", ...options }).catch(() => null);
    const page = new DOMParser().parseFromString((await answer?.text().catch(() => "")) ?? "", "text/html");
    const steps = [...page.querySelectorAll("[data-step]")];
    this.trouble.textContent = steps.length ? "" : answer?.status < 500 ? LOST : AWAY;
    if (!steps.length) return;
    this.address = answer.url;
    this.lead.textContent = `${this.verdict} ${steps[0].dataset.step}`;
    page.querySelector("[data-drop]")?.remove();
    page.querySelector("[data-upload] button")?.replaceChildren("Submit");
    this.steps.replaceChildren(...page.querySelectorAll(".toasts .toast"), ...steps);
    (this.steps.querySelector("[aria-invalid=true]") ?? this.steps.querySelector("input:not([type=hidden])"))?.focus();
  }

  follow(event) {
    const link = event.target.closest("a"), { signIn, signUp } = this.dialog.dataset;
    if (!link) return;
    link.target = "_blank";
    if (![signIn, signUp].includes(link.pathname)) return;
    event.preventDefault();
    this.visit(link.href);
  }

  async submit(form, button) {
    const body = new FormData(form, button);
    button.disabled = true;
    if (form.matches("[data-upload]")) await this.upload(form);
    else await this.visit(form.getAttribute("action") ?? this.address, { method: "POST", body });
    button.disabled = false;
  }

  async upload(form) {
    const bar = form.querySelector("[data-upload-bar]");
    form.elements.main.replaceChildren(new Option(this.team.main, this.team.main));
    bar.hidden = false;
    const { location, words, link } = await send(form, await zipOf(this.team), (share) => { bar.value = share; });
    bar.hidden = true;
    if (location) return this.sent(location);
    if (link) await this.visit(this.dialog.dataset.team);
    this.trouble.textContent = link ? "Your code was not submitted because your sign-in session or your team has changed since you opened this page. Please try again." : words;
  }
}
