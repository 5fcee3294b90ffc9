// The code pane of the Play page: the editor, the file and draft selectors, and the menu.
import { element } from "../viewer/elements.js";
import { Editor } from "./editor.js";
import { config, zipOf } from "./game.js";
import { byId, setQuery } from "./page.js";
import { showStatus } from "./status.js";
import { Versions } from "./versions.js";

export const STARTER = { files: new Map([["myTeam.py", config.starter]]), main: "myTeam.py", note: "Starter" };
const VALID_PATH = /^(?:[\p{L}\p{N}_][\p{L}\p{M}\p{N}_ .-]*(?:\/(?!$)|$))+$/u;

class Workspace {
  constructor() {
    this.versions = new Versions(() => this.renderVersions(), (ok) => { byId("unkept").hidden = ok; });
    this.editor = new Editor(byId("editor"), (text) => this.versions.edit(({ files }) => files.set(this.editor.path, text)));
    byId("file").addEventListener("change", ({ target }) => this.showFile(target.value));
    byId("version").addEventListener("change", ({ target }) => this.show(this.versions.all.find(({ key }) => key === target.value)));
    // Keep the focus in the editor, so that the on-screen keyboard stays open.
    byId("thumb").addEventListener("mousedown", (event) => event.preventDefault());
    byId("thumb").addEventListener("click", ({ target }) => this.editor.command(target.value));
    this.setUpMenu(byId("menu"));
    window.addEventListener("beforeunload", (event) => { if (!this.versions.isSaved) event.preventDefault(); });
  }

  async load() {
    this.show((await this.versions.load()) ?? STARTER);
  }

  show(version) {
    this.versions.show(version);
    this.showFile(version.main);
  }

  add(team, note) {
    this.versions.add(team, note);
    this.showFile(team.main);
  }

  showFile(path) {
    const { files, main } = this.versions.current;
    this.editor.show(path, files.get(path));
    const option = (name) => new Option(name === main && files.size > 1 ? `${name} (main file)` : name, name, false, name === path);
    byId("file").replaceChildren(...[...files.keys()].sort().map(option));
    byId("menu").querySelector("[value=remove]").disabled = path === main;
    byId("menu").querySelector("[value=main]").disabled = path === main || !path.endsWith(".py");
  }

  // Highlight a line from a traceback, if the current draft contains that file. `fault` is optional.
  mark({ file, line }, fault) {
    if (!this.versions.current.files.has(file)) return;
    this.showFile(file);
    this.editor.mark(line, fault);
  }

  renderVersions() {
    const { all, current } = this.versions;
    const option = (version) => new Option(version.key ? `${version.number} · ${version.note}` : version.note, version.key, false, version === current);
    byId("version").replaceChildren(...(current.key ? all : [...all, current]).map(option).reverse());
    if (this.hasUpload) setQuery({ draft: current.key ?? null });
  }

  setUpMenu(menu) {
    const actions = {
      open: () => byId("chosen").click(),
      download: () => this.download(),
      add: () => this.addFile(),
      main: () => this.rearrange((version) => { version.main = this.editor.path; }),
      remove: () => this.rearrange(({ files }) => files.delete(this.editor.path)),
      starter: () => this.show(STARTER),
      prune: () => window.confirm("Delete all drafts in this browser except the one that is open?") && this.versions.prune(),
    };
    const close = () => { menu.open = false; menu.querySelector("summary").focus(); };
    menu.addEventListener("keydown", ({ key }) => key === "Escape" && close());
    document.addEventListener("click", ({ target }) => {
      if (!menu.contains(target)) menu.open = false;
      else if (target.value) { close(); actions[target.value](); }
    });
  }

  // Apply a change in a new draft, so that the user can undo it by returning to the previous draft.
  rearrange(change) {
    this.versions.seal();
    this.versions.edit(change);
    this.showFile(this.versions.current.main);
  }

  addFile() {
    const typed = window.prompt("Name of the new file", "helpers.py")?.trim().normalize();
    if (!typed) return;
    if (!VALID_PATH.test(typed)) return showStatus("A file name can contain only letters, digits, spaces, dots, hyphens and underscores. Use / to separate folders.", "bad");
    const path = typed.includes(".") ? typed : `${typed}.py`;
    if (!this.versions.current.files.has(path)) this.versions.edit(({ files }) => files.set(path, ""));
    this.showFile(path);
    this.editor.focus();
  }

  async download() {
    const file = await zipOf(this.versions.current);
    URL.revokeObjectURL(this.link?.href);
    this.link = element("a", { href: URL.createObjectURL(file), download: file.name });
    this.link.click();
  }
}

export const workspace = new Workspace();
