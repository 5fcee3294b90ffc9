// A list box that creates elements only for the rows in view, so that its speed does not depend on its length.
import { element } from "../viewer/elements.js";

const ROW_HEIGHT = 24; // Pixels. play-panels.css uses the same height.
const EXTRA_ROWS = 10; // Rendered above and below the visible rows.

export class VirtualList {
  items = [];
  rows = new Map(); // Elements by item index.
  selected = -1;
  followsEnd = true;

  // `box` is the scrolling element, with the role "listbox". `renderRow(item)` returns a row's element.
  // `onSelect(item)` is called when the user selects a row.
  constructor(box, renderRow, onSelect) {
    Object.assign(this, { box, renderRow, onSelect, content: element("div") });
    box.append(this.content);
    box.addEventListener("scroll", () => this.onScroll());
    box.addEventListener("keydown", (event) => this.onKey(event));
    box.addEventListener("click", ({ target }) => {
      const row = target.closest("[role=option]"), selection = window.getSelection();
      const isSelectingText = !selection.isCollapsed && box.contains(selection.anchorNode);
      if (row && !isSelectingText) this.select(Number(row.dataset.index));
    });
    new ResizeObserver(() => this.restoreScroll()).observe(box);
  }

  // Show other items, starting at the end if `followsEnd` is true and otherwise at the top.
  reset(items, followsEnd) {
    Object.assign(this, { selected: -1, followsEnd, top: 0 });
    this.rows.clear();
    this.content.replaceChildren();
    this.extend(items);
  }

  // Show a longer version of the same items. The scroll position and the selection are kept.
  extend(items) {
    this.items = items;
    this.content.style.height = `${items.length * ROW_HEIGHT}px`;
    this.restoreScroll();
  }

  // A hidden element cannot scroll, so the position is stored and applied again when the list is shown.
  restoreScroll() {
    this.box.scrollTop = this.followsEnd ? this.box.scrollHeight : this.top;
    this.render();
  }

  onScroll() {
    const { scrollTop, scrollHeight, clientHeight } = this.box;
    if (!clientHeight) return;
    Object.assign(this, { top: scrollTop, followsEnd: scrollTop + clientHeight > scrollHeight - ROW_HEIGHT / 2 });
    this.render();
  }

  // Scroll as little as necessary to show a row.
  reveal(index) {
    const { clientHeight, scrollTop } = this.box, top = index * ROW_HEIGHT;
    this.top = clientHeight ? Math.min(top, Math.max(scrollTop, top + ROW_HEIGHT - clientHeight)) : top;
    this.followsEnd = index === this.items.length - 1;
    this.restoreScroll();
  }

  select(index) {
    this.selected = Math.max(0, Math.min(this.items.length - 1, index));
    this.reveal(this.selected);
    this.onSelect(this.items[this.selected]);
  }

  onKey(event) {
    const { scrollTop, clientHeight } = this.box, page = Math.floor(clientHeight / ROW_HEIGHT);
    const step = { ArrowUp: -1, ArrowDown: 1, PageUp: -page, PageDown: page, Enter: 0, " ": 0 }[event.key];
    const stepped = this.selected < 0 ? Math.ceil(scrollTop / ROW_HEIGHT) : this.selected + step;
    const index = step === undefined ? { Home: 0, End: this.items.length - 1 }[event.key] : stepped;
    if (index === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    this.select(index);
  }

  // Add and remove rows. Rows that stay in view keep their elements, so that selected text stays selected.
  render() {
    const { box, rows, items } = this;
    const first = Math.max(0, Math.floor(box.scrollTop / ROW_HEIGHT) - EXTRA_ROWS);
    const end = Math.min(items.length, Math.ceil((box.scrollTop + box.clientHeight) / ROW_HEIGHT) + EXTRA_ROWS);
    for (const [index, row] of rows) {
      if (index >= first && index < end) continue;
      row.remove();
      rows.delete(index);
    }
    for (let index = end - 1; index >= first; index -= 1) {
      if (!rows.has(index)) rows.set(index, this.content.insertBefore(this.createRow(index), rows.get(index + 1) ?? null));
      rows.get(index).setAttribute("aria-selected", String(index === this.selected));
      rows.get(index).setAttribute("aria-setsize", items.length);
    }
    this.content.style.paddingTop = `${first * ROW_HEIGHT}px`;
    if (rows.has(this.selected)) box.setAttribute("aria-activedescendant", rows.get(this.selected).id);
    else box.removeAttribute("aria-activedescendant");
  }

  createRow(index) {
    const row = this.renderRow(this.items[index]);
    row.id = `${this.box.id}-${index}`;
    row.dataset.index = index;
    row.setAttribute("role", "option");
    row.setAttribute("aria-posinset", index + 1);
    return row;
  }
}
