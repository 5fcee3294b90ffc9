// Edits the gradebook's cells in place. Without this script, each cell is a link to the grade's page.
const table = document.querySelector(".gradebook");
const bar = document.querySelector("#cell-bar");
const [problems, status, details] = ["[role=alert]", "[role=status]", "a"].map((one) => bar.querySelector(one));
const STEPS = { ArrowUp: [-1, 0], ArrowDown: [1, 0], ArrowLeft: [0, -1], ArrowRight: [0, 1] };
const FAILURES = {
  0: "The site did not answer. Reload the page to see whether the grade was saved.",
  403: "You have been signed out, or may no longer change grades. Reload the page.",
  404: "The column or the student has been removed. Reload the page.",
};
const REFRESH_DELAY_MS = 1000;
const messages = new Map();
let refreshTimer;
let edits = 0;

const linkOf = (cell) => cell?.querySelector("a");

function nameOf(cell) {
  const column = table.tHead.rows[0].cells[cell.cellIndex];
  return [cell.parentElement, column].map((one) => one.querySelector("bdi").textContent).join(", ");
}

// A cell's text ends with its latest grade, as in "12.00 → 15.50".
function valueOf(cell) {
  const [, marks, excused] = linkOf(cell).textContent.match(/(?:([\d.]+)(?: of [\d.]+)?|(Excused))$/) ?? [];
  return excused ? "EX" : marks ? String(Number(marks)) : "";
}

function move(cell, [down, right]) {
  const next = table.rows[cell.parentElement.rowIndex + down]?.cells[cell.cellIndex + right];
  linkOf(next?.matches("td:has(a)") ? next : cell).focus();
}

function report(cell, text = "") {
  messages.get(cell)?.remove();
  cell.classList.toggle("is-refused", Boolean(text));
  if (text) messages.set(cell, problems.appendChild(Object.assign(document.createElement("p"), { textContent: text })));
}

function edit(cell, typed) {
  if (cell.ariaBusy || cell.querySelector("input")) return;
  const before = valueOf(cell);
  const input = Object.assign(document.createElement("input"), { type: "text", value: typed ?? before, autocomplete: "off", ariaLabel: nameOf(cell) });
  let isOpen = true;
  const close = (saves) => {
    if (!isOpen) return;
    isOpen = false;
    input.remove();
    report(cell);
    if (saves && input.value.trim() !== before) save(cell, input.value.trim());
  };
  input.addEventListener("keydown", (event) => {
    const step = { Enter: [event.shiftKey ? -1 : 1, 0], Escape: [0, 0], ArrowUp: [-1, 0], ArrowDown: [1, 0] }[event.key];
    if (!step || event.isComposing) return;
    event.preventDefault();
    close(event.key !== "Escape");
    move(cell, step);
  });
  // Switching to another window, for example to look up the marks, leaves the cell open.
  input.addEventListener("blur", () => document.activeElement === input || close(true));
  cell.append(input);
  input.focus();
  if (typed === undefined) input.select();
}

async function post(link, text) {
  // The token in the page is stale if the user has signed in again in another tab.
  const token = document.cookie.match(/(?:^|; )csrftoken=([^;]+)/)?.[1] ?? bar.querySelector("input").value;
  const body = new URLSearchParams({ cell: text, seen: link.dataset.seen ?? "", csrfmiddlewaretoken: token });
  body.set("form_origin", bar.querySelector("[name=form_origin]").value);
  let response;
  try {
    response = await fetch(link.href, { method: "POST", body, keepalive: true });
    return await response.json();
  } catch {
    return { error: FAILURES[response?.redirected ? 403 : response?.status] ?? FAILURES[0] };
  }
}

async function save(cell, text) {
  edits += 1;
  cell.ariaBusy = "true";
  status.textContent = "Saving…";
  const answer = await post(linkOf(cell), text);
  cell.ariaBusy = null;
  if (answer.cell) {
    const hadFocus = cell.contains(document.activeElement);
    cell.innerHTML = answer.cell;
    if (hadFocus) linkOf(cell).focus();
    const total = cell.parentElement.querySelector(".total");
    if (total) total.innerHTML = answer.total;
  }
  status.textContent = answer.error ? "" : "Saved.";
  report(cell, answer.error && `${nameOf(cell)}: nothing was saved. ${answer.error}`);
  clearTimeout(refreshTimer);
  refreshTimer = setTimeout(refresh, REFRESH_DELAY_MS);
}

// One grade can make its column count for everyone, so update the other totals and the summaries.
// The cells stay as they are: a change by someone else must cause a conflict, not go unnoticed.
async function refresh() {
  const editsAtStart = edits;
  const text = await fetch(location.href).then((response) => response.text()).catch(() => "");
  if (edits !== editsAtStart) return;
  const page = new DOMParser().parseFromString(text, "text/html");
  for (const old of document.querySelectorAll("[data-refreshed], .gradebook .total")) {
    const fresh = page.getElementById(old.id);
    if (fresh && fresh.innerHTML !== old.innerHTML && !old.contains(document.activeElement)) old.innerHTML = fresh.innerHTML;
  }
}

function listen(type, handle) {
  table.tBodies[0].addEventListener(type, (event) => {
    const cell = event.target.closest("td:has(a)");
    if (cell && !(event.ctrlKey || event.metaKey || event.altKey || event.target.matches("input"))) handle(cell, event);
  });
}

listen("click", (cell, event) => {
  event.preventDefault();
  linkOf(cell).focus();
  edit(cell);
});
listen("keydown", (cell, event) => {
  if (event.defaultPrevented) return;
  if (event.key in STEPS) move(cell, STEPS[event.key]);
  else if (/^[\d.,e]$/i.test(event.key)) edit(cell, event.key);
  else if (["Backspace", "Delete"].includes(event.key)) edit(cell, "");
  else return;
  event.preventDefault();
});
listen("focusin", (cell) => {
  Object.assign(details, { href: linkOf(cell).href, textContent: `Details: ${nameOf(cell)}`, hidden: false });
});
table.classList.add("is-editable");
bar.hidden = false;
