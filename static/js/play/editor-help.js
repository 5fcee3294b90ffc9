// Help for the name under the pointer, or for the name at the cursor when the user presses F1.
import * as cm from "../../vendor/codemirror.js";
import { element } from "../viewer/elements.js";
import { AgentApi, loadApi, namingStyle } from "./agent-api.js";
import { config } from "./game.js";
import { libraryFiles } from "./library.js";
import { MAX_SOURCE_LENGTH, Project, SourceFile, closest, named } from "./python-names.js";
import { workspace } from "./workspace.js";

export const isName = (node) => node.name === "VariableName" || node.name === "PropertyName";

// Analyse `text` as a file of the open draft. Returns undefined if that is not possible.
export async function analyse(text) {
  const data = await loadApi(), { files, main } = workspace.versions.current;
  if (!data || text.length > MAX_SOURCE_LENGTH) return undefined;
  const style = namingStyle(data, text) ?? namingStyle(data, String(files.get(main))) ?? "camel";
  return new SourceFile(new Project(new AgentApi(data, style), files, config.library?.modules, libraryFiles), text);
}

export const parameterList = ({ parameters }) => (parameters ? `(${parameters.join(", ")})` : "");
const withCode = (text) => text.split("`").map((part, index) => (index % 2 ? element("code", {}, part) : part));

export function helpCard({ help, entry }) {
  return element("div", { className: "play-tip" },
    element("p", { className: "play-tip-name" }, element("strong", {}, help.name), parameterList(help)),
    ...help.paragraphs.map((text) => element("p", {}, ...withCode(text))),
    ...(help.example ? [element("p", { className: "soft" }, "Example: ", element("code", {}, help.example))] : []),
    ...(entry ? [element("a", { href: entry.url, target: "_blank" }, "API reference")] : []));
}

// Return the symbol whose help applies to a name. The help uses the naming style in which the name is written.
function documented(file, node) {
  const name = file.textOf(node);
  let symbols = file.symbolsFor(node);
  // On an object of unknown type, a name of several words, such as getLegalActions, is still recognisable.
  if (!symbols.length && node.name === "PropertyName") symbols = named(file.api.classMembers, name).filter((symbol) => symbol.alias !== symbol.name);
  const symbol = symbols.find(({ entry }) => entry) ?? symbols.find(({ help }) => help);
  const written = symbol?.alias === name && symbol.name !== name && [symbol.entry.camel, symbol.entry.snake].find((help) => help.name === name);
  return written ? { ...symbol, help: written } : symbol;
}

const hover = cm.hoverTooltip(async ({ state }, position, side) => {
  const file = cm.pythonLanguage.isActiveAt(state, position) && await analyse(state.doc.toString());
  const node = file && file.tree.resolveInner(position, side), symbol = node && isName(node) && documented(file, node);
  return symbol ? { pos: node.from, end: node.to, above: true, create: () => ({ dom: helpCard(symbol) }) } : null;
}, { hideOnChange: true });

// Return the name at a position, followed by the names of the calls whose arguments contain that position.
function namesAround({ tree }, position) {
  const names = [-1, 1].map((side) => tree.resolveInner(position, side)).filter(isName);
  const isArguments = (node) => node.name === "ArgList" && node.parent.name === "CallExpression";
  for (let list = closest(tree.resolveInner(position, -1), isArguments); list; list = closest(list.parent, isArguments)) {
    const callee = list.parent.firstChild;
    names.push(callee.name === "MemberExpression" ? callee.lastChild : callee);
  }
  return names.filter(isName);
}

async function showHelpAtCursor(view) {
  const { doc, selection } = view.state, file = await analyse(doc.toString());
  if (!file || view.state.doc !== doc) return;
  const node = namesAround(file, selection.main.head).find((name) => documented(file, name));
  const help = node && documented(file, node).help;
  const spoken = help ? [help.name + parameterList(help), ...help.paragraphs].join(". ").replaceAll("`", "") : "No help for this name.";
  view.dispatch({ effects: cm.EditorView.announce.of(spoken) });
  if (node) cm.activateHover(view, node.from, 1, { tooltip: hover });
}

function closeHelp(view) {
  const isOpen = cm.hasHoverTooltips(view.state);
  if (isOpen) view.dispatch({ effects: cm.closeHoverTooltips });
  return isOpen;
}

const requestHelp = (view) => Boolean(showHelpAtCursor(view));

export const help = [
  hover,
  cm.Prec.high(cm.keymap.of([{ key: "F1", run: requestHelp }, { key: "Mod-Shift-Space", run: requestHelp }, { key: "Escape", run: closeHelp }])),
  // Clicking the link in the help also removes the focus from the editor, so the help stays in that case.
  cm.EditorView.domEventHandlers({ blur: (_, view) => { if (!document.querySelector(".cm-tooltip:hover")) closeHelp(view); } }),
];
