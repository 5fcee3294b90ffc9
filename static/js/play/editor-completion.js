// Completion of the agent API, the team's own names, and Python's keywords and built-in names.
import * as extras from "../../vendor/codemirror-extras.js";
import * as cm from "../../vendor/codemirror.js";
import { analyse, helpCard, isName, parameterList } from "./editor-help.js";
import { closest, named } from "./python-names.js";

const WORD = /\p{ID_Continue}*$/u;
const NEW_NAME = /(\b(as|class)\s+|\b(for\s|lambda\b)((?!\bin\b)[^:])*)$/; // Text after which the user invents a name.

function optionOf(symbol, boost = 0) {
  const { name, kind, help } = symbol;
  const hasInfo = help?.paragraphs.length;
  return { label: name, type: kind, boost, detail: help && parameterList(help), info: hasInfo ? () => helpCard(symbol) : undefined };
}

// Return an option for an API module or class that also adds the missing import.
function importOption(file, symbol) {
  const statement = file.api.importOf(symbol);
  const apply = (view, { label }, from, to) => {
    const top = file.tree.topNode, first = top.getChild("Statement");
    const docstring = first?.firstChild?.name === "String" ? first : undefined;
    const after = top.getChildren("ImportStatement").findLast((node) => node.to < from) ?? (docstring?.to < from ? docstring : undefined);
    const changes = after ? { from: view.state.doc.lineAt(after.to).to, insert: `\n${statement}` } : { from: 0, insert: `${statement}\n` };
    view.dispatch(extras.insertCompletionText(view.state, label, from, to), { changes });
  };
  return { ...optionOf(symbol, -3), detail: statement, apply };
}

// Return the options in an import statement, of which `before` is the part before the current word.
function importOptions({ project }, before) {
  const [, module] = /^from\s+(\S+)\s+import\b/.exec(before) ?? /([^\s,]*)\.$/.exec(before) ?? [];
  if (/^from\s+\S+\s+$/.test(before)) return [{ label: "import", type: "keyword" }];
  return (module === undefined ? project.modules : project.exportsOf(module)).map((symbol) => optionOf(symbol));
}

// Return the options after `def`. If `withParameters` is true, an option inserts the whole header.
function definitionOptions(file, node, withParameters) {
  const symbols = file.overridableAt(node).filter(({ kind, entry }) => (entry ? entry.isHook : kind === "method"));
  return symbols.map((symbol) => {
    const parameters = [symbol.kind === "method" && "self", ...(symbol.help.parameters ?? [])].filter(Boolean);
    return { ...optionOf(symbol), apply: withParameters ? `${symbol.name}${parameterList({ parameters })}:` : undefined };
  });
}

function attributeOptions(file, node, isExplicit) {
  const symbols = file.visibleAt(node).filter((symbol) => symbol.node?.from !== node.parent.from || symbol.node.to !== node.to);
  const rank = ({ name, entry }) => (name.startsWith("_") ? -2 : entry?.isHook ? -1 : 0);
  return (symbols.length || !isExplicit ? symbols : file.api.classMembers).map((symbol) => optionOf(symbol, rank(symbol)));
}

function nameOptions(file, node) {
  const { api } = file, symbols = file.visibleAt(node).filter((symbol) => symbol.node.from !== node.from);
  const importable = api.topLevel.filter(({ kind, name, alias }) => ["module", "class"].includes(kind) && !named(symbols, name).length && !named(symbols, alias).length);
  return [
    ...symbols.map((symbol) => optionOf(symbol, 1)),
    ...api.data.keywords.map((label) => ({ label, type: "keyword" })),
    ...api.data.builtins.map((label) => ({ label, type: "built-in", boost: /^[A-Z]/.test(label) ? -4 : -1 })),
    ...importable.map((symbol) => importOption(file, symbol)),
  ];
}

// Return the completion options at a position in `text`. Without `isExplicit`, options are offered only where
// the user has started a name or typed a dot.
export async function optionsAt(text, position, isExplicit) {
  const line = text.slice(text.lastIndexOf("\n", position - 1) + 1, position), [word] = WORD.exec(line);
  const before = line.slice(0, line.length - word.length).trimStart();
  if (/^\d/.test(word) || NEW_NAME.test(before) || !(word || isExplicit || before.endsWith("."))) return [];
  const isDefinition = /^def\s+$/.test(before), needsParameters = isDefinition && /^[ \t]*(\n|$)/.test(text.slice(position));
  // The placeholder makes the unfinished word a name, so that the code around it can be parsed.
  const file = await analyse(`${text.slice(0, position)}_${needsParameters ? "(): pass" : ""}${text.slice(position)}`);
  const node = file?.tree.resolveInner(position + 1, -1);
  if (!node || !isName(node)) return [];
  const statement = closest(node, ({ name }) => name === "ImportStatement");
  if (statement) return importOptions(file, text.slice(statement.from, position - word.length));
  if (isDefinition) return definitionOptions(file, node, needsParameters);
  if (node.parent.name === "ParamList" && /^[(,*]/.test(node.prevSibling?.name)) return [];
  return node.name === "PropertyName" ? attributeOptions(file, node, isExplicit) : nameOptions(file, node);
}

async function complete(context) {
  const options = await optionsAt(context.state.doc.toString(), context.pos, context.explicit);
  const unique = new Map(options.reverse().map((option) => [option.label, option])); // The first option wins.
  return unique.size ? { from: context.matchBefore(WORD).from, options: [...unique.values()], validFor: /^\p{ID_Continue}*$/u } : null;
}

// Accept the selected option, unless the user has already typed it in full and wants a new line.
function acceptUnlessTyped(view) {
  const { state } = view, { head } = state.selection.main, option = extras.selectedCompletion(state);
  const [word] = WORD.exec(state.sliceDoc(state.doc.lineAt(head).from, head));
  return (option?.label !== word || typeof option.apply === "string") && extras.acceptCompletion(view);
}

// Use up the key only if the list is visible, so that Esc and Tab still leave the editor.
function close(view) {
  const isVisible = Boolean(extras.selectedCompletion(view.state));
  return extras.closeCompletion(view) && isVisible;
}

export const completion = [
  cm.pythonLanguage.data.of({ autocomplete: complete }),
  extras.autocompletion({ defaultKeymap: false, interactionDelay: 0 }),
  // The list scrolls, so it must be able to take the keyboard focus.
  cm.EditorView.updateListener.of(({ view }) => document.getElementById(view.contentDOM.getAttribute("aria-controls"))?.setAttribute("tabindex", "0")),
  cm.Prec.highest(cm.keymap.of([
    { key: "Ctrl-Space", run: extras.startCompletion },
    { mac: "Alt-i", run: extras.startCompletion }, // macOS may use Ctrl+Space to switch the keyboard layout.
    { key: "Escape", run: close },
    { key: "ArrowDown", run: extras.moveCompletionSelection(true) },
    { key: "ArrowUp", run: extras.moveCompletionSelection(false) },
    { key: "PageDown", run: extras.moveCompletionSelection(true, "page") },
    { key: "PageUp", run: extras.moveCompletionSelection(false, "page") },
    { key: "Enter", run: acceptUnlessTyped },
    { key: "Tab", run: extras.acceptCompletion },
  ])),
];
