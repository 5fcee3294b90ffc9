// Compares the draft in the Play page's editor with another version of the team's code. Contains the setup
// dialog and the result card.
import { element } from "../viewer/elements.js";
import * as game from "./game.js";
import { nameOf, optionGroups } from "./labels.js";
import { submissions, withFiles } from "./submissions.js";
import { STARTER } from "./workspace.js";

export class Comparison {
  constructor(dialog, card) {
    Object.assign(this, { dialog, card, form: dialog.querySelector("[data-choices]") });
  }

  // Open the setup dialog. On submit, `onStart(choice)` receives the choice to pass to `play`. `submissionId`
  // is the ID of a submission to preselect.
  openDialog({ all, current }, onStart, submissionId) {
    const isOther = (code) => code !== current, drafts = [STARTER, ...all].filter(isOther);
    const { listed, groups } = optionGroups(submissions.all.filter((code) => isOther(code) && code.state === "ready"), drafts);
    const preferred = [submissions.find(submissionId), this.isUndecided && this.lastChoice, all.length > 1 && drafts.at(-1), submissions.active];
    this.form.old.replaceChildren(...groups);
    this.form.old.selectedIndex = Math.max(0, listed.indexOf(preferred.find((code) => listed.includes(code))));
    this.dialog.querySelector("[data-new]").textContent = nameOf(current);
    const errorBox = this.dialog.querySelector("[data-trouble]");
    errorBox.textContent = listed.length ? "" : "There is nothing to compare with yet. Edit the code to create a new draft, then try again.";
    this.form.onsubmit = (event) => {
      event.preventDefault();
      const opponents = new FormData(this.form).getAll("opponent");
      if (!opponents.length) return void (errorBox.textContent = "Select at least one opponent.");
      this.dialog.close();
      this.lastChoice = listed[this.form.old.selectedIndex];
      onStart({ old: this.lastChoice, opponents });
    };
    this.dialog.showModal();
  }

  // Play matches until the comparison is decided, and return the final result. If the same comparison was
  // stopped earlier, it resumes from that point.
  async play(version, { old, opponents }, options, onUpdate) {
    const settings = JSON.stringify([nameOf(old), nameOf(version), opponents]);
    if (settings !== this.settings || !this.isUndecided) Object.assign(this, { settings, result: null, seed: Math.random().toString(36).slice(2, 8) });
    const oldTeam = await withFiles(old);
    const show = (result) => { this.show(result); onUpdate(result); };
    const request = { names: [nameOf(old), nameOf(version)], seed: this.seed };
    do {
      show(await game.compare([oldTeam, version], opponents, { ...request, pairs: this.result?.pairs ?? [] }, { ...options, progress: null, onUpdate: show }));
    } while (!this.result.is_over);
    return this.result;
  }

  get isUndecided() {
    return Boolean(this.result) && !this.result.is_over;
  }

  show(result) {
    const part = (name) => this.card.querySelector(`[data-part=${name}]`);
    this.result = result;
    for (const name of ["headline", "summary"]) part(name).textContent = result[name];
    part("lines").replaceChildren(...result.lines.map((line) => element("li", {}, line)));
    this.card.hidden = false;
    const hasLine = result.plot?.line.includes(" "); // A line needs two points.
    this.card.querySelector("figure").hidden = !hasLine;
    if (!hasLine) return;
    part("axis").textContent = result.plot.matches;
    this.card.querySelector("polygon").setAttribute("points", result.plot.band);
    this.card.querySelector("polyline").setAttribute("points", result.plot.line);
  }
}
