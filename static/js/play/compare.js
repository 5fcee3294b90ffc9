// Is the open version better than another one? The dialog that asks, and how the answer stands.
import { element } from "../viewer/elements.js";
import { fetched } from "./engine-rpc.js";
import * as game from "./game.js";
import { STARTER } from "./workspace.js";

const nameOf = (version) => (version.key ? `Draft ${version.number}` : version.note);

export class Comparison {
  constructor(dialog, card) {
    Object.assign(this, { dialog, card, form: dialog.querySelector("[data-choices]") });
    this.uploaded = [...this.form.old.querySelectorAll("optgroup")];
  }

  // `begin(choice)` gets what `play` needs. `upload` is the key of an uploaded version to offer first.
  ask({ all, current }, begin, upload) {
    const others = [STARTER, ...all].reverse().filter((one) => one !== current);
    const option = (one, place) => new Option(one.key ? `${nameOf(one)} · ${one.note}` : one.note, place);
    this.form.old.replaceChildren(element("optgroup", { label: "Drafts in this browser" }, ...others.map(option)), ...this.uploaded);
    const options = [...this.form.old.options];
    (options.find(({ dataset, text }) => (upload ? dataset.key === upload : this.isOpen && text === this.last)) ?? options[0] ?? {}).selected = true;
    this.dialog.querySelector("[data-new]").textContent = nameOf(current);
    const trouble = this.dialog.querySelector("[data-trouble]");
    trouble.textContent = options.length ? "" : "There is nothing to compare with yet. Edit the code to create a new draft, then try again.";
    this.form.onsubmit = (event) => {
      event.preventDefault();
      const opponents = new FormData(this.form).getAll("opponent"), [{ value, text }] = this.form.old.selectedOptions;
      if (!opponents.length) return void (trouble.textContent = "Select at least one opponent.");
      this.dialog.close();
      this.last = text;
      begin({ old: others[value] ?? { source: value, note: text }, opponents });
    };
    this.dialog.showModal();
  }

  // Until it is decided; gives how it stands then. Asked the same again, it goes on where it was stopped.
  async play(version, { old, opponents }, work, told) {
    const asked = JSON.stringify([nameOf(old), nameOf(version), opponents]);
    if (asked !== this.asked || !this.isOpen) Object.assign(this, { asked, found: null, seed: Math.random().toString(36).slice(2, 8) });
    const former = old.files ? old : await game.open(new File([await fetched(old.source, work.signal)], "agent.zip"), "", work);
    const show = (found) => { this.show(found); told(found); };
    const question = { names: [nameOf(old), nameOf(version)], seed: this.seed };
    do {
      show(await game.compare([former, version], opponents, { ...question, pairs: this.found?.pairs ?? [] }, { ...work, progress: null, told: show }));
    } while (!this.found.is_over);
    return this.found;
  }

  get isOpen() {
    return Boolean(this.found) && !this.found.is_over;
  }

  show(found) {
    const part = (name) => this.card.querySelector(`[data-part=${name}]`);
    this.found = found;
    for (const name of ["headline", "new", "estimate", "matches"]) part(name).textContent = found[name];
    part("axis").textContent = found.plot.matches;
    part("lines").replaceChildren(...found.lines.map((line) => element("li", {}, line)));
    this.card.querySelector("polygon").setAttribute("points", found.plot.band);
    this.card.querySelector("polyline").setAttribute("points", found.plot.line);
    this.card.hidden = false;
  }
}
