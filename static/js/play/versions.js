// Drafts: the versions of a team's code that were written on the Play page and are stored in the browser.
//
// A draft is immutable once it has been run, or if it was not created in this tab. Editing such a draft
// creates a new one, so two tabs never overwrite each other's changes.
import { Store } from "../indexed-db.js";

const FORMAT = "pacman-draft/1";

export class Versions {
  all = []; // { format, key, number, at, note, files, main }
  current = null;
  draft = null; // The draft that edits are applied to, or null if the next edit creates a new one.
  unsaved = new Set();
  loaded = new Set();
  store = new Store("play");

  // `onChange()` is called when the list of drafts or the current draft changes. `onSaved(ok)` reports
  // whether the browser's storage works.
  constructor(onChange, onSaved) {
    Object.assign(this, { onChange, onSaved });
  }

  // Load the stored drafts. Return the most recently used draft, or null if there are none.
  async load() {
    const stored = await this.store.all().catch(() => { this.onSaved(false); return []; });
    this.all = stored.filter(({ format }) => format === FORMAT).sort((version, next) => version.number - next.number);
    this.loaded = new Set(this.all);
    return this.all.reduce((last, version) => (last?.at > version.at ? last : version), null);
  }

  // Switch to a draft, or to a team from elsewhere, such as an upload. Such a team is stored in the browser
  // only once it is edited.
  show(version) {
    Object.assign(this, { current: version, draft: null });
    this.save(version);
    this.onChange();
  }

  add({ files, main }, note) {
    const number = (this.all.at(-1)?.number ?? 0) + 1;
    this.all.push({ format: FORMAT, key: `${Date.now()} ${Math.random()}`, number, note, files: new Map(files), main });
    this.show(this.all.at(-1));
  }

  // Call `change(version)` with an editable draft, creating a new draft if necessary, and save the result.
  edit(change) {
    if (!this.draft) this.add(this.current, "not run yet");
    this.draft = this.current;
    change(this.draft);
    this.save(this.draft);
  }

  // Make the current draft immutable and return it.
  seal() {
    this.draft = null;
    return this.current;
  }

  note(version, note) {
    if (!version.key) return;
    version.note = note;
    this.save(version, version.at);
    this.onChange();
  }

  async prune() {
    const others = this.all.filter((version) => version !== this.current);
    this.all = this.all.filter((version) => version === this.current);
    for (const version of others) this.unsaved.delete(version);
    await Promise.allSettled(others.map(({ key }) => this.store.delete(key)));
    this.show(this.current);
  }

  get isSaved() {
    return !this.saving && !this.unsaved.size;
  }

  // Store a draft. A draft that was loaded from storage keeps its stored files, because the tab that created
  // it may have edited it since.
  async write(version) {
    const { files, main } = (this.loaded.has(version) && await this.store.get(version.key)) || version;
    await this.store.put({ ...version, files, main });
  }

  // Save a draft and any other unsaved drafts. A failed write is retried on the next change.
  async save(version, at = Date.now()) {
    if (!this.all.includes(version)) return;
    version.at = at;
    this.unsaved.add(version);
    if (this.saving) return;
    for (this.saving of this.unsaved) {
      this.unsaved.delete(this.saving);
      try {
        await this.write(this.saving);
      } catch {
        this.unsaved.add(this.saving);
        break;
      }
    }
    this.saving = null;
    this.onSaved(this.isSaved);
  }
}
