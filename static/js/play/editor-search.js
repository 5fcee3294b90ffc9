// The editor's panel for finding and replacing text.
import * as extras from "../../vendor/codemirror-extras.js";
import * as cm from "../../vendor/codemirror.js";
import { element } from "../viewer/elements.js";

const MAX_COUNT = 999;
const OPTIONS = { caseSensitive: ["Aa", "Match case"], wholeWord: ["Word", "Whole word"], regexp: [".*", "Regular expression"] };

// Return a label such as "2 of 7" for the results of the current query.
function resultCount(state) {
  const query = extras.getSearchQuery(state), { main } = state.selection;
  if (!query.valid) return query.search ? "Invalid pattern" : "";
  let count = 0, selected = 0;
  for (const { from, to } of query.getCursor(state)) {
    if (++count > MAX_COUNT) return `${MAX_COUNT}+ results`;
    if (from === main.from && to === main.to) selected = count;
  }
  return selected ? `${selected} of ${count}` : `${count || "No"} result${count === 1 ? "" : "s"}`;
}

class SearchPanel {
  top = true;

  constructor(view) {
    this.view = view;
    const field = (label) => element("input", { type: "text", placeholder: label, "aria-label": label, autocomplete: "off", autocapitalize: "off", spellcheck: false, oninput: () => this.change() });
    const button = (text, label, command) => element("button", { type: "button", title: label, "aria-label": label, onclick: () => command(view) }, text);
    this.search = field("Find");
    this.search.setAttribute("main-field", "true"); // CodeMirror focuses this field on Ctrl+F.
    this.replace = field("Replace with");
    this.count = element("output");
    this.toggles = Object.entries(OPTIONS).map(([name, [text, label]]) =>
      [name, button(text, label, () => this.change({ [name]: !extras.getSearchQuery(view.state)[name] }))]);
    const findRow = [this.search, this.count, button("↑", "Previous result", extras.findPrevious), button("↓", "Next result", extras.findNext), button("×", "Close search", extras.closeSearchPanel)];
    const replacing = view.state.readOnly ? [] : [this.replace, button("Replace", "Replace", extras.replaceNext), button("All", "Replace all", extras.replaceAll)];
    this.dom = element("div", { className: "play-search", role: "search", "aria-label": "Find and replace", onkeydown: (event) => this.onKey(event) },
      element("div", {}, ...findRow), element("div", {}, ...replacing, ...this.toggles.map(([, toggle]) => toggle)));
    this.update(view);
  }

  mount() {
    this.search.focus();
    this.search.select();
  }

  update({ state }) {
    const query = extras.getSearchQuery(state), count = resultCount(state);
    for (const name of ["search", "replace"]) if (this[name].value !== query[name]) this[name].value = query[name];
    for (const [name, toggle] of this.toggles) toggle.setAttribute("aria-pressed", query[name]);
    if (this.count.textContent !== count) this.count.textContent = count;
  }

  // Apply the fields and `options` to the query, and select the next result if the search has changed.
  change(options = {}) {
    const { view } = this, { state } = view, before = extras.getSearchQuery(state);
    const query = new extras.SearchQuery({ ...before, search: this.search.value, replace: this.replace.value, ...options });
    view.dispatch({ effects: extras.setSearchQuery.of(query) });
    if (!query.valid || query.replace !== before.replace) return;
    const next = [state.selection.main.from, 0].map((from) => query.getCursor(state, from).next()).find(({ done }) => !done)?.value;
    if (next) view.dispatch({ selection: { anchor: next.from, head: next.to }, scrollIntoView: true });
  }

  onKey(event) {
    if (cm.runScopeHandlers(this.view, event, "search-panel")) return event.preventDefault();
    if (event.key !== "Enter" || event.ctrlKey || event.metaKey) return undefined;
    if (event.target === this.search) (event.shiftKey ? extras.findPrevious : extras.findNext)(this.view);
    if (event.target === this.replace) extras.replaceNext(this.view);
    return undefined;
  }
}

export const search = [extras.search({ literal: true, createPanel: (view) => new SearchPanel(view) }), cm.keymap.of(extras.searchKeymap)];
