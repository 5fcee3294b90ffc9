// Auto-indentation and clean-up of pasted whitespace in Python code. String literals are never changed.

const SPACES = "    ";
const TAB_WIDTHS = [4, 8, 2];
const SAMPLE_LENGTH = 10_000; // Number of characters used to detect a file's indentation.
const ODD_SPACE = /[\u00a0\u1680\u2000-\u200a\u202f\u205f\u3000]/g;
const ZERO_WIDTH = /[\u00ad\u200b-\u200f\u2060\ufeff]/g;
const LITERAL = /#.*|"""(?:[^\\]|\\[^]?)*?(?:"""|$)|'''(?:[^\\]|\\[^]?)*?(?:'''|$)|"(?:[^"\\\n]|\\[^])*"?|'(?:[^'\\\n]|\\[^])*'?/g;

// Characters to highlight, in addition to the control characters that CodeMirror shows by default.
export const INVISIBLE = /[\u00a0\u1680\u2000-\u200a\u200c\u202f\u205f\u2060\u3000]/;

const indentOf = (line) => /^[ \t]*/.exec(line)[0];
const count = (text, pattern) => text.match(pattern)?.length ?? 0;
const widthOf = (indent, tab) => [...indent].reduce((width, character) => width + (character === "\t" ? tab - (width % tab) : 1), 0);

// Overwrite string literals with quotes, and comments with #. Offsets and line breaks stay the same. Each
// continuation line of a multi-line string starts with a backtick.
const maskLiterals = (text) => text.replace(LITERAL, (literal) =>
  literal.replace(/[^\n]/g, literal[0] === "#" ? "#" : '"').replaceAll('\n"', "\n`"));

// Return the statements in a text as { indent, opens, unfinished }. `opens` is true if the statement opens a
// block, and `unfinished` is true if it continues past the end of the text.
function parseStatements(text) {
  const found = [];
  let depth = 0;
  for (const line of maskLiterals(text).split("\n")) {
    const code = line.replace(/#+/, "").trim();
    if (!code) continue;
    if (!found.at(-1)?.unfinished && code[0] !== "`") found.push({ indent: indentOf(line) });
    depth = Math.max(0, depth + count(code, /[([{]/g) - count(code, /[)\]}]/g));
    Object.assign(found.at(-1) ?? {}, { opens: code.endsWith(":"), unfinished: depth > 0 || code.endsWith("\\") });
  }
  return found;
}

// Return the indentation that each block adds to the indentation of its header line.
const indentSteps = (all) => all.flatMap(({ indent }, index) => {
  const header = all[index - 1];
  const step = header?.opens && indent.startsWith(header.indent) ? indent.slice(header.indent.length) : "";
  return /^(\t| {1,8})$/.test(step) ? [step] : [];
});

// Return the most common indentation step in a text, or undefined if the text contains no block.
function commonStep(text) {
  const counts = new Map();
  for (const step of indentSteps(parseStatements(text.slice(0, SAMPLE_LENGTH)))) counts.set(step, (counts.get(step) ?? 0) + 1);
  return [...counts].sort((a, b) => b[1] - a[1])[0]?.[0];
}

export const indentUnitOf = (text) => commonStep(text) ?? SPACES;

// Return the indentation for a new line after the text `before`, or undefined in the middle of a statement.
export function nextIndent(before) {
  const line = before.slice(before.lastIndexOf("\n") + 1), all = parseStatements(before), last = all.at(-1);
  if (last?.unfinished) return undefined;
  if (!last || /^\s*(#|$)/.test(line) || maskLiterals(`${before}\nx`).endsWith("`")) return indentOf(line);
  return last.indent + (last.opens ? indentSteps(all).at(-1) ?? (last.indent.includes("\t") ? "\t" : SPACES) : "");
}

// Return true if the blocks line up when a tab is `tab` columns wide. The first line is allowed to have been
// copied without its indentation.
function linesUp(all, tab) {
  const levels = [];
  return all.every(({ indent }, index) => {
    const width = widthOf(indent, tab), previous = levels.at(-1);
    while (levels.at(-1) > width) levels.pop();
    const level = levels.at(-1);
    if (level !== width) levels.push(width);
    if (!index || (index === 1 && !all[0].indent)) return true;
    return all[index - 1].opens ? width > previous : level === undefined || level === width;
  });
}

// Return a function that converts the indentation of pasted code to `unit`, the file's indentation step.
// `unit` is undefined if the step is unknown.
function indentConverter(code, unit) {
  const all = parseStatements(code), indents = all.map(({ indent }) => indent).join("");
  const hasTabs = indents.includes("\t"), isMixed = hasTabs && indents.includes(" ");
  // Leave tabs of unknown width unchanged, because a wrong guess could move a line into another block.
  const tab = isMixed ? TAB_WIDTHS.find((width) => linesUp(all, width)) : unit?.length;
  if (!tab) return (indent) => indent;
  if (unit !== "\t") return (indent) => " ".repeat(widthOf(indent, tab));
  if (hasTabs && !isMixed) return (indent) => indent;
  const widths = all.map(({ indent }) => widthOf(indent, tab));
  const step = [4, 3, 2].find((size) => widths.every((width) => width % size === 0));
  if (!step) return (indent) => indent;
  return (indent) => "\t".repeat(widthOf(indent, tab) / step) + " ".repeat(widthOf(indent, tab) % step);
}

// Prepare text that is pasted between `before` and `after`: replace no-break and similar spaces, remove
// zero-width characters, and indent with tabs or spaces as the file does.
export function cleanPaste(pasted, before, after) {
  const maskOf = (text) => maskLiterals(before + text).slice(before.length);
  const raw = pasted.replace(/\r\n?/g, "\n"), rawMask = maskOf(raw);
  const outsideStrings = (replacement) => (found, offset) => (rawMask[offset] === found || rawMask[offset] === "#" ? replacement : found);
  const text = raw.replace(ODD_SPACE, outsideStrings(" ")).replace(ZERO_WIDTH, outsideStrings(""));
  const mask = maskOf(text), startsLine = /^[ \t]*$/.test(before.slice(before.lastIndexOf("\n") + 1));
  const around = /^[ \t]/m.exec(maskLiterals(before + after))?.[0];
  const unit = commonStep(before + after) ?? (around === " " ? SPACES : around);
  const convert = indentConverter(mask.replaceAll('"', "s"), unit);
  return text.replace(/^[ \t]+/gm, (indent, offset) => (mask[offset] === indent[0] && (offset || startsLine) ? convert(indent) : indent));
}
