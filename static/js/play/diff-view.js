// Renders the differences between two sets of files as unified diffs. Code is never parsed as HTML.
import { diffWordsWithSpace, structuredPatch } from "../../vendor/diff.js";
import { element } from "../viewer/elements.js";

// These limits keep the page responsive if a team has large generated files.
const MAX_EDITS = 3000;
const MAX_ROWS = 4000;
const MAX_MARKED_LENGTH = 300; // Changed words are not highlighted in longer lines.
const MAX_LINE_LENGTH = 2000;

const ROW_CLASSES = { "+": "is-added", "-": "is-removed", " ": "" };
const SIGNS = { "+": "+", "-": "−", " ": "" };

// The editor drops byte order marks and changes line endings to LF, which is not a change to the code.
const normalise = (text) => text.replace(/^\ufeff/, "").replace(/\r\n?/g, "\n").replace(/([^\n])$/, "$1\n");

async function isSame(before, after) {
  if (before === undefined || after === undefined) return false;
  if (typeof before === "string" && typeof after === "string") return before === after;
  const [one, other] = await Promise.all([before, after].map(async (content) => new Uint8Array(await new Blob([content]).arrayBuffer())));
  return one.length === other.length && one.every((byte, index) => byte === other[index]);
}

// Highlight the changed words wherever a block of lines was replaced by a block of the same length.
function markWords(lines) {
  const signs = lines.map(({ sign }) => sign).join("");
  for (const { index, 1: removed, 2: added } of signs.matchAll(/(-+)(\+*)/g)) {
    if (removed.length !== added.length) continue;
    for (let offset = index; offset < index + removed.length; offset++) {
      const before = lines[offset], after = lines[offset + removed.length];
      if (Math.max(before.text.length, after.text.length) > MAX_MARKED_LENGTH) continue;
      const parts = diffWordsWithSpace(before.text, after.text);
      const kept = parts.filter((part) => !part.added && !part.removed).map(({ value }) => value).join("");
      if (kept.trim().length < after.text.trim().length / 2) continue; // The lines are unrelated.
      before.nodes = parts.filter((part) => !part.added).map((part) => (part.removed ? element("del", {}, part.value) : part.value));
      after.nodes = parts.filter((part) => !part.removed).map((part) => (part.added ? element("ins", {}, part.value) : part.value));
    }
  }
}

function renderHunk(hunk) {
  const lines = hunk.lines.map((line) => ({ sign: line[0], text: line.slice(1) }));
  let { oldStart: oldLine, newStart: newLine } = hunk;
  markWords(lines);
  return element("tbody", {}, ...lines.map(({ sign, text, nodes }) => {
    const margin = [sign === "+" ? "" : oldLine++, sign === "-" ? "" : newLine++, SIGNS[sign]].map((value) => element("td", {}, value));
    const code = nodes ?? [text.length > MAX_LINE_LENGTH ? `${text.slice(0, MAX_LINE_LENGTH)}…` : text];
    return element("tr", { className: ROW_CLASSES[sign] }, ...margin, element("td", {}, ...code));
  }));
}

// Return { added, removed, body } for a file that differs. Content is a string, or a Blob for a data file.
function renderChanges(before = "", after = "") {
  const message = (text) => ({ added: 0, removed: 0, body: element("p", { className: "soft small" }, text) });
  if (typeof before !== "string" || typeof after !== "string") return message("The contents of data files are not shown.");
  const patch = structuredPatch("", "", normalise(before), normalise(after), "", "", { context: 3, maxEditLength: MAX_EDITS });
  const lines = patch?.hunks.flatMap((hunk) => hunk.lines);
  if (!lines || lines.length > MAX_ROWS) return message("There are too many changes to show.");
  if (!lines.length) return message(before && after ? "Only the line endings or the byte order mark differ." : "The file is empty.");
  const count = (sign) => lines.filter((line) => line[0] === sign).length;
  const headings = ["Old line", "New line", "Change", "Code"].map((text) => element("th", { scope: "col" }, element("span", { className: "unseen" }, text)));
  const body = element("table", {}, element("thead", {}, element("tr", {}, ...headings)), ...patch.hunks.map(renderHunk));
  return { added: count("+"), removed: count("-"), body };
}

function renderFile(path, before, after) {
  const { added, removed, body } = renderChanges(before, after);
  const status = before === undefined ? ["Added"] : after === undefined ? ["Deleted"] : [];
  const counts = added || removed ? [element("span", { className: "soft" }, `+${added} −${removed}`)] : [];
  const heading = element("summary", {}, element("strong", {}, path), ...status.map((text) => element("span", { className: "tag" }, text)), ...counts);
  return { added, removed, section: element("details", { className: "play-diff-file", open: true }, heading, body) };
}

const counted = (number, noun) => `${number} ${noun}${number === 1 ? "" : "s"}`;

// Compare two teams, each { files, main }. Resolves to a summary `text` and one section per changed file.
export async function renderDiff(from, to) {
  const files = [];
  for (const path of [...new Set([...from.files.keys(), ...to.files.keys()])].sort()) {
    const before = from.files.get(path), after = to.files.get(path);
    if (!await isSame(before, after)) files.push(renderFile(path, before, after));
  }
  const total = (name) => counted(files.reduce((sum, file) => sum + file[name], 0), "line");
  const sentences = [
    files.length && `${counted(files.length, "file")} changed: ${total("added")} added, ${total("removed")} removed.`,
    from.main !== to.main && `The main file changed from ${from.main} to ${to.main}.`,
  ];
  return { text: sentences.filter(Boolean).join(" ") || "The code is identical.", sections: files.map(({ section }) => section) };
}
