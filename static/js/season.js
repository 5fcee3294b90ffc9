// Keyboard control of the season table. Its body is one stop of the Tab key, and the arrow keys move between its links.
// The table also starts scrolled to the latest runs. Without this script, every cell is an ordinary link.
const table = document.querySelector("table.season");
const body = table?.tBodies[0];
const STEPS = { ArrowLeft: [0, -1], ArrowRight: [0, 1], ArrowUp: [-1, 0], ArrowDown: [1, 0] };

function neighbour(cell, [down, right]) {
  let row = cell.parentElement.sectionRowIndex + down;
  let column = cell.cellIndex + right;
  for (; body.rows[row]?.cells[column]; row += down, column += right) {
    const link = body.rows[row].cells[column].querySelector("a");
    if (link) return link;
  }
  return null;
}

function target(key, cell) {
  const links = [...cell.parentElement.querySelectorAll("a")];
  if (key === "Home" || key === "End") return links.at(key === "Home" ? 0 : -1);
  return key in STEPS ? neighbour(cell, STEPS[key]) : null;
}

if (body) {
  const links = [...body.querySelectorAll("a")];
  let current = body.querySelector(".is-own a") ?? links[0];
  for (const link of links) link.tabIndex = link === current ? 0 : -1;
  body.addEventListener("focusin", (event) => {
    current.tabIndex = -1;
    current = event.target;
    current.tabIndex = 0;
  });
  body.addEventListener("keydown", (event) => {
    if (event.altKey || event.ctrlKey || event.metaKey) return;
    const link = target(event.key, event.target.closest("th, td"));
    if (link || event.key in STEPS) event.preventDefault();
    link?.focus({ preventScroll: true });
    link?.scrollIntoView({ block: "nearest", inline: "nearest" });
  });

  const frame = table.parentElement;
  const headings = [...table.tHead.rows[0].cells];
  const latest = table.querySelector("[data-next]") ?? headings.at(-2);
  frame.scrollLeft = latest.offsetLeft + latest.offsetWidth + headings.at(-1).offsetWidth - frame.clientWidth;
}
