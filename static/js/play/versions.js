// What was written in this browser. A version that was played, or that this page did not begin, never
// changes: typing in it begins the next one. So two tabs never write over each other.
import { Store } from "../indexed-db.js";

const FORMAT = "pacman-draft/1";

export class Versions {
  all = []; // { format, key, number, at, note, files, main }
  current = null;
  draft = null; // the one that typing changes
  unsaved = new Set();
  loaded = new Set();
  store = new Store("play");

  // `changed()` hears of another list or current one, `kept(yes)` whether storage works.
  constructor(changed, kept) {
    Object.assign(this, { changed, kept });
  }

  // The one that was used last, if there is any.
  async load() {
    const found = await this.store.all().catch(() => { this.kept(false); return []; });
    this.all = found.filter(({ format }) => format === FORMAT).sort((one, other) => one.number - other.number);
    this.loaded = new Set(this.all);
    return this.all.reduce((last, one) => (last?.at > one.at ? last : one), null);
  }

  // Goes to a version, or to a team that is kept elsewhere and here only once it is changed.
  show(version) {
    Object.assign(this, { current: version, draft: null });
    this.save(version);
    this.changed();
  }

  add({ files, main }, note) {
    const number = (this.all.at(-1)?.number ?? 0) + 1;
    this.all.push({ format: FORMAT, key: `${Date.now()} ${Math.random()}`, number, note, files: new Map(files), main });
    this.show(this.all.at(-1));
  }

  // `change(version)` gets one that may be changed.
  edit(change) {
    if (!this.draft) this.add(this.current, "not run yet");
    this.draft = this.current;
    change(this.draft);
    this.save(this.draft);
  }

  // The current one, which stays as it is from now on.
  sealed() {
    this.draft = null;
    return this.current;
  }

  note(version, note) {
    if (!version.key) return;
    version.note = note;
    this.save(version, version.at);
    this.changed();
  }

  async prune() {
    const others = this.all.filter((one) => one !== this.current);
    this.all = this.all.filter((one) => one === this.current);
    for (const one of others) this.unsaved.delete(one);
    await Promise.allSettled(others.map(({ key }) => this.store.delete(key)));
    this.show(this.current);
  }

  get isSafe() {
    return !this.saving && !this.unsaved.size;
  }

  // The tab that began a version may have typed on in it since it was loaded here.
  async write(version) {
    const { files, main } = (this.loaded.has(version) && await this.store.get(version.key)) || version;
    await this.store.put({ ...version, files, main });
  }

  // What cannot be written now is tried again with the next change.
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
    this.kept(this.isSafe);
  }
}
