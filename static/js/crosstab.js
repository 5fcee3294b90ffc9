// Popover that shows a pairing's GIF for a cross-table cell with data-film. The GIF is loaded on demand.
//
// The popover opens on mouse hover, on keyboard focus and, because touch screens have no hover, on the first
// tap. Escape closes the popover. The link inside it, Enter and a second tap open the pairing's page. Without
// this script, a cell is a plain link to that page.
const HOVER_DELAY_MS = 120;
const HIDE_DELAY_MS = 250;
const GAP = 8;
let activeCell = null;
let timer = 0;
let touched = false;

const popover = document.createElement("div");
popover.className = "cell-film";
popover.popover = "manual";

function element(name, properties, ...children) {
  const node = Object.assign(document.createElement(name), properties);
  node.append(...children);
  return node;
}

// Fill the popover. The text appears immediately, and the GIF is added once it has loaded.
function fill(cell) {
  const caption = element("p", { textContent: cell.getAttribute("aria-label") });
  const link = element("a", { href: cell.href, textContent: "View pairing", tabIndex: -1 });
  const gif = element("div", { className: "cell-film-place" });
  popover.replaceChildren(gif, caption, element("p", {}, link));
  loadGif(cell, gif);
}

// In a static report, data-film and data-still contain the URLs of the GIF and of its still.
// data-caption gives any ruling that contradicts the GIF.
function figureOf(cell) {
  const still = element("source", { media: "(prefers-reduced-motion: reduce)", srcset: cell.dataset.still });
  const image = element("img", { src: cell.dataset.film, alt: "Animation of one match of this pairing" });
  const caption = cell.dataset.caption ? element("figcaption", { textContent: cell.dataset.caption }) : "";
  return element("figure", { className: "film" }, element("picture", {}, still, image), caption);
}

async function loadGif(cell, gif) {
  if (cell.dataset.film) {
    gif.append(figureOf(cell));
  } else {
    const response = await fetch(`${cell.href}film/`).catch(() => null);
    if (!response?.ok || activeCell !== cell) return;
    gif.innerHTML = await response.text();
  }
  if (activeCell !== cell) return;
  gif.querySelector("img")?.addEventListener("load", () => { if (activeCell === cell) positionPopover(cell); });
  gif.dispatchEvent(new CustomEvent("live:changed", { bubbles: true }));
}

function positionPopover(cell) {
  const rect = cell.getBoundingClientRect();
  const { offsetWidth: width, offsetHeight: height } = popover;
  const left = rect.left + rect.width / 2 - width / 2;
  const above = rect.top - height - GAP;
  const maxLeft = document.documentElement.clientWidth - width - GAP;
  popover.style.left = `${Math.max(GAP, Math.min(left, maxLeft))}px`;
  popover.style.top = `${above >= GAP ? above : rect.bottom + GAP}px`;
}

function show(cell) {
  clearTimeout(timer);
  if (activeCell === cell) return;
  activeCell = cell;
  document.body.append(popover);
  fill(cell);
  popover.hidePopover();
  popover.showPopover();
  positionPopover(cell);
}

function hide() {
  clearTimeout(timer);
  activeCell = null;
  if (popover.isConnected) { popover.hidePopover(); popover.replaceChildren(); }
}

function schedule(action, delay) {
  clearTimeout(timer);
  timer = setTimeout(action, delay);
}

// After a live update has moved or replaced the cell, move the popover to the cell of the same pairing.
function reattach(event) {
  if (!activeCell) return;
  if (activeCell.isConnected) return positionPopover(activeCell);
  const candidates = [...event.target.querySelectorAll("a[data-film]")].filter((cell) => cell.href === activeCell.href);
  const label = activeCell.getAttribute("aria-label");
  activeCell = candidates.find((cell) => cell.getAttribute("aria-label") === label) ?? null;
  if (activeCell) positionPopover(activeCell);
  else hide();
}

const cellOf = (event) => event.target.closest?.("a[data-film]");
const isInPopover = (event) => popover.contains(event.target);

if (popover.showPopover) {
  document.addEventListener("pointerdown", (event) => {
    touched = event.pointerType !== "mouse";
    if (!cellOf(event) && !isInPopover(event)) hide();
  });
  document.addEventListener("click", (event) => {
    const cell = cellOf(event);
    if (!cell || !touched || event.detail === 0 || cell === activeCell) return;
    event.preventDefault();
    show(cell);
  });
  document.addEventListener("pointerover", (event) => {
    if (event.pointerType !== "mouse") return;
    const cell = cellOf(event);
    if (cell) schedule(() => show(cell), HOVER_DELAY_MS);
    else if (isInPopover(event)) clearTimeout(timer);
    else if (activeCell && activeCell !== document.activeElement) schedule(hide, HIDE_DELAY_MS);
    else clearTimeout(timer);
  });
  document.addEventListener("focusin", (event) => {
    const cell = cellOf(event);
    if (cell?.matches(":focus-visible") && !touched) show(cell);
    else if (!cell && !isInPopover(event)) hide();
  });
  document.addEventListener("keydown", (event) => {
    touched = false;
    if (event.key === "Escape") hide();
  });
  document.addEventListener("live:changed", reattach);
  document.addEventListener("scroll", (event) => { if (!isInPopover(event) && activeCell) positionPopover(activeCell); }, { capture: true, passive: true });
}
