// Dialog that submits a draft of the team's code without leaving the Play page.
//
// The dialog fetches the "My team" page. If the user has no account or no team yet, the server responds with
// the forms to create or join one. The dialog shows the elements marked with data-step from each response, so
// that these forms do not have to be duplicated.
import { postFile } from "../post-file.js";
import { zipOf } from "./game.js";
import { button } from "./report.js";
import { submissions } from "./submissions.js";
import { originOf } from "./versions.js";
import { workspace } from "./workspace.js";

const UNREACHABLE = "Cannot reach the site. Your code is still in this browser. Please try again.";
const REJECTED = "The site did not accept the request. Close this dialog and press Submit again.";

export class SubmitDialog {
  constructor(dialog) {
    this.dialog = dialog;
    [this.lead, this.steps, this.errorBox] = ["lead", "steps", "trouble"].map((name) => dialog.querySelector(`[data-${name}]`));
    this.steps.addEventListener("submit", (event) => { event.preventDefault(); this.submit(event.target, event.submitter); });
    this.steps.addEventListener("click", (event) => this.follow(event));
  }

  // Open the dialog. `verdict` is a message with the result of the check. After the upload,
  // `onSubmitted(url, submission)` receives the URL of the server's report and the new submission.
  async open(team, verdict, onSubmitted) {
    Object.assign(this, { team, verdict, onSubmitted });
    const { team: teamUrl, signUp } = this.dialog.dataset;
    this.steps.replaceChildren();
    this.lead.textContent = verdict;
    this.dialog.showModal();
    await this.visit(`${signUp}?next=${teamUrl}`);
  }

  async visit(url, options) {
    const response = await fetch(url, { cache: "no-store", ...options }).catch(() => null);
    const page = new DOMParser().parseFromString((await response?.text().catch(() => "")) ?? "", "text/html");
    const steps = [...page.querySelectorAll("[data-step]")];
    this.errorBox.textContent = steps.length ? "" : response?.status < 500 ? REJECTED : UNREACHABLE;
    if (!steps.length) return;
    this.url = response.url;
    this.lead.textContent = `${this.verdict} ${steps[0].dataset.step}`;
    // The user may have just signed in or joined a team.
    if (page.querySelector("[data-upload]")) submissions.refresh();
    page.querySelector("[data-drop]")?.remove();
    page.querySelector("[data-upload] button")?.replaceChildren("Submit");
    this.steps.replaceChildren(...page.querySelectorAll(".toasts .toast"), ...steps);
    (this.steps.querySelector("[aria-invalid=true]") ?? this.steps.querySelector("input:not([type=hidden]), button"))?.focus();
  }

  follow(event) {
    const link = event.target.closest("a"), { signIn, signUp } = this.dialog.dataset;
    if (!link) return;
    link.target = "_blank";
    if (![signIn, signUp].includes(link.pathname)) return;
    event.preventDefault();
    this.visit(link.href);
  }

  async submit(form, submitter) {
    const body = new FormData(form, submitter);
    submitter.disabled = true;
    if (form.matches("[data-upload]")) await this.upload(form);
    else await this.visit(form.getAttribute("action") ?? this.url, { method: "POST", body, headers: { Accept: "text/html" } });
    submitter.disabled = false;
  }

  async upload(form) {
    const bar = form.querySelector("[data-upload-bar]");
    form.elements.main.replaceChildren(new Option(this.team.main, this.team.main));
    const origin = originOf(this.team);
    form.elements.based_on.value = origin?.team === Number(form.dataset.team) ? origin.version : 0;
    bar.hidden = false;
    const { location, submission, newer, message, link } = await postFile(form, await zipOf(this.team), (fraction) => { bar.value = fraction; });
    bar.hidden = true;
    if (location) return this.onSubmitted(location, submission);
    if (newer) this.offerDiff(form, submissions.add(newer));
    if (link) await this.visit(this.dialog.dataset.team);
    this.errorBox.textContent = link ? "Your code was not submitted because your sign-in session or your team has changed since you opened this page. Please try again." : message;
  }

  offerDiff(form, newer) {
    this.diffButton?.remove();
    this.diffButton = button("Show changes", () => workspace.showDiff(newer, this.team));
    form.querySelector("[data-upload-conflict] .row").append(this.diffButton);
    submissions.refresh();
  }
}
