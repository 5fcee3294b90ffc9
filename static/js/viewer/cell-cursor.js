// Shows the coordinates of the cell that the user hovers over, taps, or selects with Shift and the arrow keys.
// The coordinates are those of the agent API: (0, 0) is the bottom left cell of a board that is not rotated.
import { element } from "./elements.js";

const STEPS = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, 1], ArrowDown: [0, -1] };
const TOP_ROWS = 3; // In these rows, the label is below the cell.

export class CellCursor {
  cell = null; // { x, y } on the board as it is displayed.

  constructor(board) {
    this.board = board;
    this.element = element("div", { className: "viewer-cell", "aria-live": "polite" });
    const { canvas } = board;
    canvas.addEventListener("pointermove", (event) => { if (event.pointerType !== "touch") this.show(this.cellAt(event)); });
    canvas.addEventListener("pointerleave", ({ pointerType }) => { if (pointerType !== "touch") this.hide(); });
    canvas.addEventListener("pointerup", (event) => { if (event.pointerType === "touch") this.toggle(this.cellAt(event)); });
  }

  cellAt({ clientX, clientY }) {
    const { canvas, playback } = this.board, { left, top, width, height } = canvas.getBoundingClientRect();
    return { x: Math.floor(((clientX - left) / width) * playback.width), y: playback.height - 1 - Math.floor(((clientY - top) / height) * playback.height) };
  }

  isAt({ x, y }) {
    return this.cell?.x === x && this.cell.y === y;
  }

  toggle(cell) {
    if (this.isAt(cell)) this.hide();
    else this.show(cell);
  }

  // Show a cell's coordinates. Cells outside the board are ignored.
  show({ x, y }) {
    const { playback } = this.board, { width, height } = playback;
    if (x < 0 || y < 0 || x >= width || y >= height || this.isAt({ x, y })) return;
    this.cell = { x, y };
    const position = playback.isUpright ? playback.unrotate(this.cell) : this.cell, percent = (fraction) => `${fraction * 100}%`;
    Object.assign(this.element.style, { left: percent(x / width), bottom: percent(y / height), width: percent(1 / width), height: percent(1 / height) });
    this.element.classList.toggle("viewer-cell-right", x >= width / 2);
    this.element.classList.toggle("viewer-cell-top", y >= height - TOP_ROWS);
    this.element.replaceChildren(element("span", {}, `(${position.x}, ${position.y})`));
  }

  hide() {
    this.cell = null;
    this.element.replaceChildren();
  }

  // Handle a keydown event, and return true if it moved the cursor. The cursor first appears at `start`.
  handleKey(event, start) {
    if (event.key === "Escape") this.hide();
    const step = event.shiftKey && STEPS[event.key];
    if (!step) return false;
    event.preventDefault();
    this.show(this.cell ? { x: this.cell.x + step[0], y: this.cell.y + step[1] } : start);
    return true;
  }
}
