// Compares the draft in the Play page's editor with another version of the team's code. Contains the setup
// dialog and the result card.
import { element } from "../viewer/elements.js";
import { fetchBytes } from "./engine-rpc.js";
import * as game from "./game.js";
import { STARTER } from "./workspace.js";

export const nameOf = (version) => (version.key ? `Draft ${version.number}` : version.note);

export class Comparison {
  constructor(dialog, card) {
    Object.assign(this, { dialog, card, form: dialog.querySelector("[data-choices]") });
    this.uploaded = [...this.form.old.querySelectorAll("optgroup")];
  }

  // Open the setup dialog. On submit, `onStart(choice)` receives the choice to pass to `play`. `upload` is
  // the key of an uploaded version to preselect.
  openDialog({ all, current }, onStart, upload) {
    const others = [STARTER, ...all].reverse().filter((version) => version !== current);
    const option = (version, index) => new Option(version.key ? `${nameOf(version)} · ${version.note}` : version.note, index);
    this.form.old.replaceChildren(element("optgroup", { label: "Drafts in this browser" }, ...others.map(option)), ...this.uploaded);
    const options = [...this.form.old.options];
    (options.find(({ dataset, text }) => (upload ? dataset.key === upload : this.isUndecided && text === this.lastChoice)) ?? options[0] ?? {}).selected = true;
    this.dialog.querySelector("[data-new]").textContent = nameOf(current);
    const errorBox = this.dialog.querySelector("[data-trouble]");
    errorBox.textContent = options.length ? "" : "There is nothing to compare with yet. Edit the code to create a new draft, then try again.";
    this.form.onsubmit = (event) => {
      event.preventDefault();
      const opponents = new FormData(this.form).getAll("opponent"), [{ value, text }] = this.form.old.selectedOptions;
      if (!opponents.length) return void (errorBox.textContent = "Select at least one opponent.");
      this.dialog.close();
      this.lastChoice = text;
      onStart({ old: others[value] ?? { source: value, note: text }, opponents });
    };
    this.dialog.showModal();
  }

  // Play matches until the comparison is decided, and return the final result. If the same comparison was
  // stopped earlier, it resumes from that point.
  async play(version, { old, opponents }, options, onUpdate) {
    const settings = JSON.stringify([nameOf(old), nameOf(version), opponents]);
    if (settings !== this.settings || !this.isUndecided) Object.assign(this, { settings, result: null, seed: Math.random().toString(36).slice(2, 8) });
    const oldTeam = old.files ? old : await game.open(new File([await fetchBytes(old.source, options.signal)], "agent.zip"), "", options);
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
    this.card.querySelector("figure").hidden = !result.plot;
    if (!result.plot) return;
    part("axis").textContent = result.plot.matches;
    this.card.querySelector("polygon").setAttribute("points", result.plot.band);
    this.card.querySelector("polyline").setAttribute("points", result.plot.line);
  }
}
