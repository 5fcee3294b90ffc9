// The CodeMirror editor of the Play page. Shows one file at a time, and can show an error below a line.
// Completion, help, search and closing brackets are loaded when the editor is first used.
import * as cm from "../../vendor/codemirror.js";
import { element } from "../viewer/elements.js";
import { INVISIBLE, cleanPaste, indentUnitOf, nextIndent } from "./whitespace.js";

const COMMANDS = { less: cm.indentLess, more: cm.indentMore, undo: cm.undo };

class BlockWidget extends cm.WidgetType {
  constructor(node) {
    super();
    this.node = node;
  }

  toDOM() {
    return this.node;
  }
}

// Return a fault's message and the line's variables as blocks below the line that ends at `end`. The blocks belong
// to the next line, if there is one: CodeMirror loses the line break when the user types directly before a line's
// own block.
function faultBelow({ message, variables = [] }, end, doc) {
  const values = variables.map(({ name, value }) => element("li", {}, element("strong", {}, name), ` = ${value}`));
  const blocks = [element("div", { className: "play-error" }, message)], isLast = end === doc.length;
  if (values.length) blocks.push(element("ul", { className: "play-variables", ariaLabel: "Variables in this line" }, ...values));
  return blocks.map((node, index) =>
    cm.Decoration.widget({ widget: new BlockWidget(node), block: true, side: index + (isLast ? 1 : -2) }).range(isLast ? end : end + 1));
}

// Handles requests to centre a line. CodeMirror calls it after measuring the lines, and would otherwise scroll
// the page as well.
const centreInEditor = cm.EditorView.scrollHandler.of((view, { head }, { y }) => {
  if (y === "center") view.scrollDOM.scrollTo(0, view.lineBlockAt(head).top - view.scrollDOM.clientHeight / 3);
  return y === "center";
});

const extrasCompartment = new cm.Compartment();
const setMarks = cm.StateEffect.define();
const marks = cm.StateField.define({
  create: () => cm.Decoration.none,
  update: (value, { effects, changes }) => effects.find((effect) => effect.is(setMarks))?.value ?? value.map(changes),
  provide: (field) => cm.EditorView.decorations.from(field),
});

const TAB = cm.Decoration.mark({ class: "play-tab" });
const visibleTabs = cm.EditorView.decorations.of(({ state, viewport: { from, to } }) =>
  cm.Decoration.set([...state.sliceDoc(from, to).matchAll(/\t/g)].map(({ index }) => TAB.range(from + index, from + index + 1))));

// Indents the continuation of a wrapped line, which would otherwise look like the end of its block. Lines with
// tabs are left alone, because the indent would move their tab stops.
const hangingIndents = cm.EditorView.decorations.compute(["doc"], ({ doc }) =>
  cm.Decoration.set([...doc.toString().matchAll(/^( +)\S[^\t\n]*$/gm)].map(({ index, 1: spaces }) =>
    cm.Decoration.line({ class: "play-hanging", attributes: { style: `--indent: ${spaces.length + 2}ch` } }).range(index))));

// Insert a line break with the indentation of the current block, even if the rest of the file is indented
// differently.
function newLine(view) {
  const { state } = view, { from, to } = state.selection.main;
  const indent = nextIndent(state.sliceDoc(0, from));
  if (indent === undefined) return false;
  const line = state.doc.lineAt(from), rest = state.sliceDoc(to, state.doc.lineAt(to).to);
  const isInIndent = !state.sliceDoc(line.from, from).trim();
  const start = isInIndent ? line.from : from, end = isInIndent && rest.trim() ? to : to + rest.length - rest.trimStart().length;
  const changes = { from: start, to: end, insert: `\n${indent}` };
  view.dispatch({ changes, selection: { anchor: start + changes.insert.length }, scrollIntoView: true, userEvent: "input" });
  return true;
}

const python = [
  cm.pythonLanguage,
  cm.keymap.of([{ key: "Enter", run: newLine, shift: newLine }]),
  cm.EditorView.clipboardInputFilter.of((text, state) => {
    const { from, to } = state.selection.main;
    return cleanPaste(text, state.sliceDoc(0, from), state.sliceDoc(to));
  }),
];

export class Editor {
  // `onChange(text)` is called with the whole text after every edit.
  constructor(parent, onChange) {
    this.baseExtensions = [
      cm.EditorView.cspNonce.of(document.getElementById("play-script").nonce),
      cm.EditorView.updateListener.of(({ docChanged, state }) => docChanged && onChange(state.doc.toString())),
      cm.keymap.of([{ key: "Mod-Enter", run: () => true }, ...cm.defaultKeymap, ...cm.historyKeymap, cm.indentWithTab]),
      cm.history(), cm.lineNumbers(), cm.highlightActiveLineGutter(), cm.highlightSpecialChars({ addSpecialChars: INVISIBLE }), extrasCompartment.of([]),
      cm.bracketMatching(), cm.indentOnInput(), cm.syntaxHighlighting(cm.classHighlighter), marks, visibleTabs, centreInEditor,
      cm.EditorView.lineWrapping, hangingIndents,
      cm.indentUnit.compute(["doc"], ({ doc }) => indentUnitOf(doc.toString())),
    ];
    this.view = new cm.EditorView({ parent, extensions: this.baseExtensions });
    this.states = new Map(); // { state, scroll } by file path. The state includes the cursor and the undo history.
    for (const type of ["focusin", "pointermove"]) parent.addEventListener(type, () => this.loadExtras(), { once: true });
  }

  // Load and enable editor-extras.js. If the download fails, the editor works without it.
  async loadExtras() {
    this.extras ??= await import("./editor-extras.js").catch(() => undefined);
    this.enableExtras();
  }

  enableExtras() {
    const extensions = this.extras?.extensions;
    if (extensions && extrasCompartment.get(this.view.state) !== extensions) this.view.dispatch({ effects: extrasCompartment.reconfigure(extensions) });
  }

  // Show a file. `content` is a string, or a Blob for a file that cannot be edited.
  show(path, content, isReadOnly = false) {
    const isText = typeof content === "string";
    const doc = isText ? content.replace(/^\ufeff/, "") : `This data file (${content.size.toLocaleString("en")} bytes) cannot be ${isReadOnly ? "shown here." : "edited here. It is included unchanged when you run or submit your code."}`;
    const extensions = [
      isText && path.endsWith(".py") ? python : [], // First, so that its Enter binding has priority.
      this.baseExtensions,
      cm.EditorView.contentAttributes.of({ "aria-label": `Code of ${path}`, "aria-describedby": "editor-keys", tabindex: "0" }),
      cm.EditorState.readOnly.of(isReadOnly || !isText),
      cm.EditorState.changeFilter.of(() => isText && !isReadOnly), // Our own commands ignore `readOnly`.
    ];
    const { state } = this.view;
    this.states.set(this.path, { state, scroll: this.view.scrollSnapshot() });
    const before = this.states.get(path);
    this.path = path;
    const isUnchanged = before?.state.doc.toString() === doc;
    const next = isUnchanged ? before.state : cm.EditorState.create({ doc, extensions });
    if (next !== state) {
      this.view.setState(next);
      this.view.dispatch({ effects: isUnchanged ? before.scroll : cm.EditorView.scrollIntoView(0, { y: "center" }) });
    }
    this.enableExtras();
    this.unmark();
  }

  // Move the cursor to a line, highlight the line and show the optional `fault` below it. The page does not
  // scroll. `isEmphasised` outlines the line as well.
  mark(number, fault, isEmphasised = false) {
    const { view } = this, { doc } = view.state;
    const { from, to, text } = doc.line(Math.max(1, Math.min(doc.lines, number)));
    const below = fault ? faultBelow(fault, to, doc) : [];
    const all = cm.Decoration.set([cm.Decoration.line({ class: isEmphasised ? "play-faulty play-emphasised" : "play-faulty" }).range(from), ...below]);
    view.dispatch({ selection: { anchor: to - text.trimStart().length }, effects: [setMarks.of(all), cm.EditorView.scrollIntoView(from, { y: "center" })] });
  }

  unmark() {
    this.view.dispatch({ effects: setMarks.of(cm.Decoration.none) });
  }

  focus() {
    this.view.dom.scrollIntoView({ block: "nearest" });
    this.view.focus();
    this.view.dispatch({ effects: cm.EditorView.scrollIntoView(this.view.state.selection.main.head, { yMargin: 80 }) });
  }

  // Run the command of a button: "less", "more", "undo" or "find".
  async command(name) {
    if (name !== "find") return COMMANDS[name]?.(this.view);
    await this.loadExtras();
    return this.extras?.openSearchPanel(this.view);
  }
}
