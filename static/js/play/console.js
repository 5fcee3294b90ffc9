// The Console tab, which lists all output of the match that is on the board. The output is never parsed as HTML.
import { element } from "../viewer/elements.js";
import { byId } from "./page.js";
import { selectPanel, setCount } from "./panels.js";
import { VirtualList } from "./virtual-list.js";

// Labels for calls other than moves, in the order in which they happen.
const PHASES = { load: "Import", create: "Create", start: "Start", match: "Match", act: "", final: "End" };
const ORDER = Object.keys(PHASES);
const OMITTED = "Some output was omitted because it exceeded the limit.";
const MAX_HIGHLIGHTS = 100; // Per line.
const COPIED_MS = 1500;

// Return the calls in the debug logs of one or both teams, in the order in which they happened.
const callsOf = (logs) => logs.flatMap((log) => log.calls).sort((a, b) => a.move - b.move || ORDER.indexOf(a.call) - ORDER.indexOf(b.call));

const isSameCall = (a, b) => ["move", "agent", "stdout", "stderr", "cut"].every((name) => a[name] === b?.[name]);

// Append a call's output to `lines`, each line as { call, stream, text }.
function appendLines(lines, call) {
  for (const stream of ["stdout", "stderr"].filter((name) => call[name])) {
    for (const text of call[stream].replace(/\n$/, "").split("\n")) lines.push({ call, stream, text });
  }
  if (call.cut) lines.push({ call, stream: "omitted", text: OMITTED });
}

function highlight(text, pattern) {
  const parts = pattern ? text.split(pattern, 2 * MAX_HIGHLIGHTS) : [];
  return [...parts.map((part, index) => (index % 2 ? element("mark", {}, part) : part)), text.slice(parts.join("").length)];
}

async function copyText(text) {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    // The Clipboard API needs HTTPS and the user's permission.
    const fill = (event) => { event.clipboardData.setData("text/plain", text); event.preventDefault(); };
    document.addEventListener("copy", fill);
    const isCopied = document.execCommand("copy");
    document.removeEventListener("copy", fill);
    return isCopied;
  }
}

export class OutputConsole {
  calls = [];
  lines = [];
  pattern = null;

  // `jump(move)` is called when the user selects a line.
  constructor(jump) {
    this.list = new VirtualList(byId("console"), (line) => this.renderLine(line), ({ call }) => jump(call.move));
    byId("console-search").addEventListener("input", ({ target }) => this.search(target.value));
    byId("console-copy").addEventListener("click", () => this.copy());
    // The user may have typed a query before this module was loaded.
    if (byId("console-search").value) this.search(byId("console-search").value);
  }

  clear() {
    Object.assign(this, { calls: [], lines: [], frame: null });
    this.list.reset([], true);
    this.updateLabels();
  }

  // Show the debug logs of the match so far. The first output opens the tab, unless `keepTab` is true.
  show(logs, keepTab) {
    const calls = callsOf(logs), wasEmpty = !this.lines.length;
    // An update normally only adds calls, and then only those are split into lines.
    if (!this.calls.every((call, index) => isSameCall(call, calls[index]))) this.clear();
    for (const call of calls.slice(this.calls.length)) appendLines(this.lines, call);
    this.calls = calls;
    if (wasEmpty && this.lines.length && !keepTab) selectPanel("console");
    this.list.extend(this.matchingLines());
    this.updateLabels();
  }

  // Highlight the output of a move. If `scroll` is true, also scroll to it, unless the user is in the console.
  showFrame(frame, scroll) {
    if (frame === this.frame) return;
    const isFirst = this.frame === null;
    this.frame = frame;
    for (const [index, row] of this.list.rows) row.classList.toggle("console-now", this.list.items[index].call.move === frame);
    if (isFirst || !scroll || byId("console").matches(":focus")) return;
    this.list.reveal(Math.max(0, this.list.items.findLastIndex(({ call }) => call.move <= frame)));
  }

  search(query) {
    this.pattern = query ? new RegExp(`(${query.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")})`, "i") : null;
    const selected = this.list.items[this.list.selected];
    this.list.reset(this.matchingLines(), !query);
    this.updateLabels();
    // Clearing the search shows the selected line among its neighbours.
    if (!query && this.lines.includes(selected)) this.list.select(this.lines.indexOf(selected));
  }

  matchingLines() {
    return this.pattern ? this.lines.filter(({ text }) => this.pattern.test(text)) : this.lines;
  }

  updateLabels() {
    const [found, total] = [this.list.items.length, this.lines.length];
    setCount("console", total);
    byId("console-found").textContent = this.pattern && total ? `${found.toLocaleString("en")} of ${total.toLocaleString("en")} line${total === 1 ? "" : "s"}` : "";
    byId("console-empty").hidden = total > 0;
    byId("console").hidden = byId("console-copy").disabled = !found;
  }

  renderLine({ call, stream, text }) {
    const agent = element("span", { className: `viewer-dot viewer-agent-${call.agent} ${call.agent % 2 ? "" : "viewer-round"}` });
    const source = element("span", { className: "console-source" }, element("span", {}, PHASES[call.call] || `Move ${call.move}`), " ", agent, element("span", { className: "unseen" }, "agent "), `${call.agent} `);
    const className = `console-line console-${stream} ${call.move === this.frame ? "console-now" : ""}`;
    return element("div", { className }, source, element("span", { className: "console-text" }, ...highlight(text, this.pattern)));
  }

  // Copy the lines that match the search.
  async copy() {
    const button = byId("console-copy");
    button.textContent = await copyText(this.list.items.map(({ text }) => `${text}\n`).join("")) ? "Copied" : "Copy failed";
    clearTimeout(this.timer);
    this.timer = setTimeout(() => { button.textContent = "Copy output"; }, COPIED_MS);
  }
}
