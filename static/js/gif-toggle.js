// Adds a stop/play button below every GIF. A stopped GIF is replaced by a still image, which is the <source>
// of its <picture> if there is one, and otherwise its first frame.
//
// Users who prefer reduced motion see the still first. A <source> selects it for them even without JavaScript.
const reducedMotion = window.matchMedia("(prefers-reduced-motion: reduce)");

function firstFrame(image) {
  const canvas = document.createElement("canvas");
  canvas.width = image.naturalWidth;
  canvas.height = image.naturalHeight;
  canvas.getContext("2d").drawImage(image, 0, 0);
  canvas.setAttribute("role", "img");
  canvas.setAttribute("aria-label", image.alt);
  return canvas;
}

// Return a function that shows the still when called with true, and the GIF when called with false.
function createToggle(figure, image) {
  const source = figure.querySelector("source");
  if (source) return (still) => { source.media = still ? "all" : "not all"; };
  let canvas = null;
  return (still) => {
    canvas ??= firstFrame(image);
    image.hidden = still;
    if (still) image.before(canvas); else canvas.remove();
  };
}

function addButton(figure, image) {
  const showStill = createToggle(figure, image);
  const button = document.createElement("button");
  button.type = "button";
  button.className = "button button-small button-plain film-toggle";
  let still = reducedMotion.matches;
  function show() {
    showStill(still);
    button.textContent = still ? "Play" : "Stop";
    button.setAttribute("aria-label", `${button.textContent} the GIF`);
  }
  button.addEventListener("click", () => { still = !still; show(); });
  show();
  figure.append(button);
}

function prepare(figure) {
  const image = figure.querySelector("img");
  const isTemporary = figure.closest(".cell-film") && !reducedMotion.matches;
  if (!image || figure.dataset.held || isTemporary) return;
  figure.dataset.held = "yes";
  if (image.complete && image.naturalWidth) addButton(figure, image);
  else image.addEventListener("load", () => addButton(figure, image), { once: true });
}

const prepareAll = () => document.querySelectorAll(".film").forEach(prepare);
document.addEventListener("live:changed", prepareAll);
prepareAll();
