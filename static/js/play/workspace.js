// The side of the page with the code: editor, files, versions, and the menu.
import { element } from "../viewer/elements.js";
import { Editor } from "./editor.js";
import { given, zipOf } from "./game.js";
import { Versions } from "./versions.js";

export const STARTER = { files: new Map([["myTeam.py", given.starter]]), main: "myTeam.py", note: "Starter" };
const NAME = /^(?:[\p{L}\p{N}_][\p{L}\p{M}\p{N}_ .-]*(?:\/(?!$)|$))+$/u;
const part = (id) => document.getElementById(id);

export class Workspace {
  // `complain(sentence)` tells the visitor what cannot be done.
  constructor(complain) {
    this.complain = complain;
    this.versions = new Versions(() => this.list(), (yes) => { part("unkept").hidden = yes; });
    this.editor = new Editor(part("editor"), (text) => this.versions.edit(({ files }) => files.set(this.editor.path, text)));
    part("file").addEventListener("change", ({ target }) => this.showFile(target.value));
    part("version").addEventListener("change", ({ target }) => this.show(this.versions.all.find(({ key }) => key === target.value)));
    part("thumb").addEventListener("mousedown", (event) => event.preventDefault()); // the keyboard stays
    part("thumb").addEventListener("click", ({ target }) => this.editor.command(target.value));
    this.menu(part("menu"));
    window.addEventListener("beforeunload", (event) => { if (!this.versions.isSafe) event.preventDefault(); });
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
    part("file").replaceChildren(...[...files.keys()].sort().map(option));
    part("menu").querySelector("[value=remove]").disabled = path === main;
    part("menu").querySelector("[value=main]").disabled = path === main || !path.endsWith(".py");
  }

  // Marks a line of a traceback, if its file is here.
  mark({ file, line }, words) {
    if (!this.versions.current.files.has(file)) return;
    this.showFile(file);
    this.editor.mark(line, words);
  }

  list() {
    const { all, current } = this.versions;
    const option = (one) => new Option(one.key ? `${one.number} · ${one.note}` : one.note, one.key, false, one === current);
    part("version").replaceChildren(...(current.key ? all : [...all, current]).map(option).reverse());
    if (this.hasUpload && current.key) window.history.replaceState(null, "", part("play").dataset.address);
  }

  menu(menu) {
    const actions = {
      open: () => part("chosen").click(),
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

  // In a version of its own, so that it can be taken back.
  rearrange(change) {
    this.versions.sealed();
    this.versions.edit(change);
    this.showFile(this.versions.current.main);
  }

  addFile() {
    const typed = window.prompt("Name of the new file", "helpers.py")?.trim().normalize();
    if (!typed) return;
    if (!NAME.test(typed)) return this.complain("A file name can contain only letters, digits, spaces, dots, hyphens and underscores. Use / to separate folders.");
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
