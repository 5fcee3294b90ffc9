// Sortable tables. In a <table data-sort>, each header cell with data-kind becomes a sort button.
//
// A column is sorted numerically if it has data-kind="num", and otherwise as text. A cell can override its
// sort key with data-value. The sort order is preserved across live updates.
const collator = new Intl.Collator(undefined, { numeric: true, sensitivity: "base" });

function sortKey(row, column, numeric) {
  const cell = row.cells[column];
  const text = cell?.dataset.value ?? cell?.textContent.trim() ?? "";
  if (!numeric) return text;
  const number = parseFloat(text.replace("−", "-").replace(/[^\d.+-]/g, ""));
  return Number.isNaN(number) ? -Infinity : number;
}

function toggleSort(table, head, column) {
  const first = head.dataset.kind === "num" ? "descending" : "ascending";
  const other = first === "ascending" ? "descending" : "ascending";
  sortRows(table, head, column, head.getAttribute("aria-sort") === first ? other : first);
}

function sortRows(table, head, column, order) {
  const numeric = head.dataset.kind === "num";
  table.querySelectorAll("thead [aria-sort]").forEach((cell) => cell.removeAttribute("aria-sort"));
  head.setAttribute("aria-sort", order);
  const sign = order === "ascending" ? 1 : -1;
  const body = table.tBodies[0];
  const rows = [...body.rows].map((row) => [sortKey(row, column, numeric), row]);
  const compare = numeric ? (a, b) => a - b || 0 : collator.compare;
  rows.sort(([a], [b]) => sign * compare(a, b));
  const sorted = rows.map(([, row]) => row);
  // Moving the row that has the focus would lose the focus, so the other rows move around it.
  const fixed = Math.max(0, sorted.findIndex((row) => row.contains(document.activeElement)));
  sorted[fixed]?.before(...sorted.slice(0, fixed));
  sorted[fixed]?.after(...sorted.slice(fixed + 1));
}

function prepare(table) {
  [...table.tHead.rows[0].cells].forEach((head, column) => {
    if (!head.dataset.kind || head.querySelector("button")) return;
    const button = document.createElement("button");
    button.type = "button";
    button.className = "sort";
    button.append(...head.childNodes);
    head.append(button);
    button.addEventListener("click", () => toggleSort(table, head, column));
  });
}

function keepOrder(old, fresh) {
  const tables = [...fresh.querySelectorAll("table[data-sort]")];
  [...old.querySelectorAll("table[data-sort]")].forEach((before, number) => {
    const heads = [...before.tHead.rows[0].cells];
    const column = heads.findIndex((head) => head.hasAttribute("aria-sort"));
    const head = tables[number]?.tHead.rows[0].cells[column];
    if (head?.dataset.kind) sortRows(tables[number], head, column, heads[column].getAttribute("aria-sort"));
  });
}

const prepareAll = () => document.querySelectorAll("table[data-sort]").forEach(prepare);
document.addEventListener("live:changed", (event) => {
  prepareAll();
  if (event.detail?.old) keepOrder(event.detail.old, event.target);
});
prepareAll();
