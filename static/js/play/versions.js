// Drafts: the versions of a team's code that were written on the Play page and are stored in the browser.
//
// A draft is immutable once it has been run, or if it was not created in this tab. Editing such a draft
// creates a new one, so two tabs never overwrite each other's changes.

export const FORMAT = "pacman-draft/2";

const minuteOf = (time) => Math.floor(time / 60000);

// Return the properties of a submission that a draft stores to refer to it.
const referenceTo = ({ id, version, team, title }) => ({ id, version, team, title });

// Return a reference to the submission that a draft or a submission is identical to or derived from, if any.
export const originOf = (code) => (code.id ? referenceTo(code) : code.submitted ?? code.origin);

// Return the item with the highest value of a property, or null if there are no items.
const latestBy = (property, items) => items.reduce((last, item) => (last?.[property] > item[property] ? last : item), null);

export class Versions {
  // Each draft is { format, key, number, at, edited, note, files, main, origin, submitted, isDismissed }. `at`
  // is the time of its last use, and `edited` of its last change. `origin` and `submitted` refer to submissions.
  // `isDismissed` means that the user wants no more reminders of the draft. The last three are optional.
  all = [];
  current = null;
  draft = null; // The draft that edits are applied to, or null if the next edit creates a new one.
  unsaved = new Set();
  loaded = new Set();

  // `onChange()` is called when the list of drafts or the current draft changes. `onSaved(ok)` reports
  // whether the browser's storage works. `store` is the user's `DraftStore`.
  constructor(store, onChange, onSaved) {
    Object.assign(this, { store, onChange, onSaved });
  }

  // Load the stored drafts. Return the most recently used draft, or null if there are none.
  async load() {
    const stored = await this.store.all().catch(() => { this.onSaved(false); return []; });
    this.all = stored.sort((version, next) => version.number - next.number);
    this.loaded = new Set(this.all);
    return latestBy("at", this.all);
  }

  get lastEdited() {
    return latestBy("edited", this.all);
  }

  // Switch to a draft, or to a team from elsewhere, such as a submission. Such a team is stored in the
  // browser only once it is edited.
  show(version) {
    Object.assign(this, { current: version, draft: null });
    this.save(version);
    this.onChange();
  }

  add({ files, main }, note, origin) {
    const number = (this.all.at(-1)?.number ?? 0) + 1;
    const key = Date.now().toString(36) + Math.random().toString(36).slice(2, 8);
    this.all.push({ format: FORMAT, key, number, edited: Date.now(), note, files: new Map(files), main, origin });
    this.show(this.all.at(-1));
  }

  // Call `change(version)` with an editable draft, creating a new draft if necessary, and save the result.
  edit(change) {
    if (!this.draft) this.add(this.current, "", originOf(this.current));
    this.draft = this.current;
    change(this.draft);
    const before = this.draft.edited;
    this.draft.edited = Date.now();
    this.save(this.draft);
    if (minuteOf(before) !== minuteOf(this.draft.edited)) this.onChange();
  }

  // Make the current draft immutable and return it.
  seal() {
    if (this.current.key) this.requestPersistence();
    this.draft = null;
    return this.current;
  }

  // Ask the browser, once per page, not to delete the drafts when it is short of space. Firefox shows a prompt,
  // so this waits until the user runs, submits or saves their own code.
  requestPersistence() {
    this.persistence ??= navigator.storage?.persist?.().catch(() => false);
  }

  // Change properties of a draft other than its code.
  update(version, properties) {
    if (!version.key) return;
    Object.assign(version, properties);
    this.save(version, version.at);
    this.onChange();
  }

  note(version, note) {
    this.update(version, { note });
  }

  // Record that a draft was submitted. The server now has the code, so a failure to store it is ignored.
  async markSubmitted(version, submission) {
    this.update(version, { submitted: referenceTo(submission) });
    await this.flush();
    this.unsaved.delete(version);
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
  // it may have edited or submitted it since.
  async write(version) {
    const { files, main, edited, submitted } = (this.loaded.has(version) && await this.store.get(version.key)) || version;
    await this.store.put({ ...version, files, main, edited, submitted: version.submitted ?? submitted });
  }

  // Save a draft and any other unsaved drafts. A failed write is retried on the next change.
  save(version, at = Date.now()) {
    if (!this.all.includes(version)) return;
    version.at = at;
    this.unsaved.add(version);
    if (!this.saving) this.written = this.writeUnsaved();
  }

  async writeUnsaved() {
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

  // Store any unsaved drafts now. Resolves to true if all drafts are stored.
  async flush() {
    if (this.current?.key) this.requestPersistence();
    if (!this.saving && this.unsaved.size) this.written = this.writeUnsaved();
    await this.written;
    return this.isSaved;
  }
}
