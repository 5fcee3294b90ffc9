// The code pane of the Play page: the editor, the tabs of the files, the selector for the draft or submission,
// and the menu.
import { element } from "../viewer/elements.js";
import { DraftNotices } from "./draft-notices.js";
import { Editor } from "./editor.js";
import { LIBRARY_PREFIX, showFileTabs } from "./file-tabs.js";
import { config, zipOf } from "./game.js";
import { initialCode } from "./initial-code.js";
import { nameOf, optionGroups, summaryOf } from "./labels.js";
import { withModule } from "./lazy-modules.js";
import { collectDrafts, ownDrafts } from "./own-drafts.js";
import { byId, queryParameter, setQuery } from "./page.js";
import { showStatus } from "./status.js";
import { submissions, withFiles } from "./submissions.js";
import { setUpTabs } from "./tabs.js";
import { Versions } from "./versions.js";

export const STARTER = { files: new Map([["myTeam.py", config.starter]]), main: "myTeam.py", note: "Starter" };
const VALID_PATH = /^(?:[\p{L}\p{N}_][\p{L}\p{M}\p{N}_ .-]*(?:\/(?!$)|$))+$/u;

class Workspace {
  constructor() {
    this.versions = new Versions(ownDrafts, () => this.renderVersions(), (ok) => { byId("unkept").hidden = ok; });
    this.editor = new Editor(byId("editor"), (text) => {
      this.versions.edit(({ files }) => files.set(this.editor.path, text));
      this.onEdit?.();
    });
    this.notices = new DraftNotices(byId("draft-notices"), this);
    submissions.onChange = () => this.renderVersions();
    setUpTabs(byId("files"), (path) => this.showFile(path));
    byId("add-file").addEventListener("click", () => this.addFile());
    for (const type of ["keyup", "focusout"]) byId("editor").addEventListener(type, ({ key }) => { byId("editor-keys").hidden = key !== "Tab"; });
    byId("version").addEventListener("change", ({ target }) => this.open(this.listed[target.selectedIndex]));
    for (const type of ["pointerdown", "keydown"]) byId("version").addEventListener(type, ({ currentTarget }) => currentTarget.selectedOptions[0]?.removeAttribute("label"));
    byId("version").addEventListener("blur", () => this.shortenVersionLabel());
    // Keep the focus in the editor, so that the on-screen keyboard stays open.
    byId("thumb").addEventListener("mousedown", (event) => event.preventDefault());
    byId("thumb").addEventListener("click", ({ target }) => this.editor.command(target.value));
    byId("find").addEventListener("click", () => this.editor.command("find"));
    byId("show-diff").addEventListener("click", () => this.showDiff());
    document.addEventListener("visibilitychange", () => document.hidden || submissions.refresh());
    this.setUpMenu(byId("menu"));
    window.addEventListener("beforeunload", (event) => { if (!this.versions.isSaved) event.preventDefault(); });
  }

  // Show the code that the page starts with. From then on, the URL names the open code, so that it stays open
  // after a reload.
  async load() {
    byId("editor").inert = true;
    this.notices.unowned = await collectDrafts();
    const lastUsed = await this.versions.load(), { all, lastEdited } = this.versions;
    const named = all.find(({ key }) => key === queryParameter("draft")) ?? submissions.find(config.submission ?? queryParameter("submission"));
    this.notices.remindOf(lastEdited);
    await this.open(named ?? initialCode(lastUsed, submissions) ?? STARTER);
    if (!this.versions.current) this.show(lastUsed ?? STARTER);
    byId("editor").inert = false;
    this.isLoaded = true;
  }

  // Show a draft or a submission. A submission is downloaded first, and is not shown if the user has opened
  // other code in the meantime.
  async open(code) {
    this.opening = code;
    try {
      if (!code.files) await withFiles(code);
      if (this.opening === code) this.show(code);
    } catch (error) {
      showStatus(`${nameOf(code)} could not be opened. ${error.message}`, "bad");
      this.renderVersions();
    }
  }

  show(version) {
    this.opening = null;
    this.versions.show(version);
    this.showFile(version.main);
  }

  add(team, note) {
    this.opening = null;
    this.versions.add(team, note);
    this.showFile(team.main);
  }

  showFile(path) {
    const { files, main } = this.versions.current;
    const isLibrary = path === this.libraryFile?.path;
    this.editor.show(path, isLibrary ? this.libraryFile.content : files.get(path), isLibrary);
    showFileTabs(byId("files"), this.versions.current, path, this.libraryFile?.path);
    byId("menu").querySelector("[value=remove]").disabled = isLibrary || path === main;
    byId("menu").querySelector("[value=main]").disabled = isLibrary || path === main || !path.endsWith(".py");
  }

  // Show a file of the course library in a read-only tab, which replaces that of the previous library file.
  showLibraryFile(path, content) {
    this.libraryFile = { path: LIBRARY_PREFIX + path, content };
    this.showFile(this.libraryFile.path);
  }

  // Highlight a line from a traceback, if the current draft contains that file. `fault` is optional.
  mark({ file, line, variables }, fault, isEmphasised) {
    if (!this.versions.current.files.has(file)) return;
    this.showFile(file);
    this.editor.mark(line, fault && { message: fault.message, variables }, isEmphasised);
  }

  renderVersions() {
    const { all, current } = this.versions;
    if (!current) return;
    const { listed, groups } = optionGroups(submissions.all, current === STARTER ? [...all, STARTER] : all);
    this.listed = listed;
    byId("version").replaceChildren(...groups);
    byId("version").selectedIndex = listed.indexOf(current);
    this.shortenVersionLabel();
    this.notices.render();
    if (this.isLoaded) setQuery({ draft: current.key ?? null, submission: config.submission ? null : current.id ?? null });
  }

  // The closed selector has no space for a result or a note, so only its tooltip and its list show them.
  shortenVersionLabel() {
    const select = byId("version"), [option] = select.selectedOptions;
    if (!option) return;
    option.label = summaryOf(this.listed[option.index]);
    select.title = option.text;
  }

  // Show the changes between two drafts or submissions. By default, compare the open code with its predecessor.
  showDiff(from, to = this.versions.current) {
    return withModule("./diff-dialog.js", (module) => module.showDiff([STARTER, ...this.versions.all], from, to));
  }

  setUpMenu(menu) {
    const actions = {
      open: () => byId("chosen").click(),
      library: () => withModule("./library-dialog.js", (module) => module.chooseLibraryFile()),
      download: () => this.download(),
      main: () => this.rearrange((version) => { version.main = this.editor.path; }),
      remove: () => this.rearrange(({ files }) => files.delete(this.editor.path)),
      starter: () => this.show(STARTER),
      prune: () => window.confirm("Delete all your drafts in this browser except the one that is open?") && this.versions.prune(),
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
