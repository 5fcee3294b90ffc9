// A splitter that resizes two panes by pointer or keyboard, and remembers its position in this browser.
//
// The splitter's ARIA attributes give its orientation, limits and default position, as percentages of its
// parent's size. The position is set on the parent as the custom property named after the splitter's ID.
import { Remembered } from "./remembered.js";

const KEY_STEP = 2; // Percentage points.

const positionOf = (splitter) => Number(splitter.getAttribute("aria-valuenow"));

function setPosition(splitter, percent) {
  splitter.setAttribute("aria-valuenow", percent);
  splitter.parentElement.style.setProperty(`--${splitter.id}`, `${percent}%`);
}

const shrunk = new Map();

// Shrink the first pane to `percent` until `restorePane` is called. If the user moves the splitter in the
// meantime, it stays there.
export function shrinkPane(splitter, percent) {
  const previous = positionOf(splitter);
  if (previous <= percent) return;
  setPosition(splitter, percent);
  shrunk.set(splitter, { percent, previous });
}

export function restorePane(splitter) {
  const { percent, previous } = shrunk.get(splitter) ?? {};
  if (positionOf(splitter) === percent) setPosition(splitter, previous);
  shrunk.delete(splitter);
}

export function setUpSplitter(splitter) {
  const parent = splitter.parentElement, remembered = new Remembered(`play-${splitter.id}`);
  const read = (name) => Number(splitter.getAttribute(`aria-value${name}`));
  const [minimum, maximum, initial] = ["min", "max", "now"].map(read);
  const isVertical = splitter.getAttribute("aria-orientation") === "vertical";
  const place = (percent) => setPosition(splitter, Number(Math.min(maximum, Math.max(minimum, percent)).toFixed(1)));
  const move = (percent) => {
    place(percent);
    remembered.set(read("now"));
  };
  place(Number(remembered.get()) || initial);

  splitter.addEventListener("pointerdown", ({ button, pointerId }) => { if (button === 0) splitter.setPointerCapture(pointerId); });
  splitter.addEventListener("pointermove", ({ pointerId, clientX, clientY }) => {
    if (!splitter.hasPointerCapture(pointerId)) return;
    const { left, top, width, height } = parent.getBoundingClientRect();
    move(100 * (isVertical ? (clientX - left) / width : (clientY - top) / height));
  });
  splitter.addEventListener("dblclick", () => move(initial));
  splitter.addEventListener("keydown", (event) => {
    const [less, more] = isVertical ? ["ArrowLeft", "ArrowRight"] : ["ArrowUp", "ArrowDown"];
    const percent = { [less]: read("now") - KEY_STEP, [more]: read("now") + KEY_STEP, Home: minimum, End: maximum, Enter: initial }[event.key];
    if (percent === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    move(percent);
  });
}
