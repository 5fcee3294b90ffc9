// Sprites for the agents, in the style of the GIFs (pacman_engine/render/sprites.py). Red agents are round
// and blue agents are square.
//
// Coordinates are in cells, with (0, 0) at the centre of the cell and y pointing down. Each sprite is drawn
// once per size and then cached.
import { DOT, PUPIL, SOFT, TEXT, colourOf, colours, isRed } from "./palette.js";

const DIRECTIONS = { N: [0, -1], S: [0, 1], E: [1, 0], W: [-1, 0] };
const FLICKER_MOVES = 6;
const LOAD_THRESHOLDS = [1, 3, 6];
const cache = new Map();

function ellipse(context, [x, y], rx, ry, colour) {
  context.fillStyle = colour;
  context.beginPath();
  context.ellipse(x, y, rx, ry, 0, 0, 2 * Math.PI);
  context.fill();
}

function block(context, [x, y], rx, ry, colour, corner = 0) {
  context.fillStyle = colour;
  context.beginPath();
  context.roundRect(x - rx, y - ry, 2 * rx, 2 * ry, corner);
  context.fill();
}

function polygon(context, points, colour) {
  context.fillStyle = colour;
  context.beginPath();
  points.forEach((point) => context.lineTo(...point));
  context.fill();
}

// Erase the shape that `draw` paints, so that the floor shows through.
function cut(context, draw) {
  context.globalCompositeOperation = "destination-out";
  draw("#000");
  context.globalCompositeOperation = "source-over";
}

const rotate = ([dx, dy], forward, sideward) => [dx * forward - dy * sideward, dy * forward + dx * sideward];

function pacman(context, { agent, faces, stride, load }) {
  const ahead = DIRECTIONS[faces] ?? DIRECTIONS.E;
  const colour = colourOf(agent);
  if (isRed(agent)) ellipse(context, [0, 0], 0.43, 0.43, colour);
  else block(context, [0, 0], 0.385, 0.385, colour, 0.1);
  const gape = stride ? 0.42 : 0.2;
  cut(context, (black) => polygon(context, [[0.08, 0], [0.5, -gape], [0.5, gape]].map((point) => rotate(ahead, ...point)), black));
  ellipse(context, rotate(ahead, 0, ahead[0] < 0 ? 0.23 : -0.23), 0.065, 0.065, PUPIL);
  const radius = [0, 0.09, 0.13, 0.165][load];
  if (load) ellipse(context, rotate(ahead, -0.235, 0), radius, radius, DOT);
}

function body(context, agent, stride, colour, inset = 0) {
  const [half, hem] = [0.39 - inset, 0.42 - inset];
  if (isRed(agent)) {
    ellipse(context, [0, half - hem], half, half, colour);
    block(context, [0, half / 2], half, hem - half / 2, colour);
  } else block(context, [0, 0], half, hem, colour, 0.09);
  for (const at of stride ? [-0.2, 0.2] : [-0.27, 0, 0.27]) {
    cut(context, (black) => {
      if (isRed(agent)) polygon(context, [[at - 0.1, 0.46], [at, 0.27], [at + 0.1, 0.46]], black);
      else block(context, [at, 0.38], 0.06, 0.08, black);
    });
  }
}

function eyes(context, faces) {
  const [dx, dy] = DIRECTIONS[faces] ?? [0, 0];
  for (const side of [-0.17, 0.17]) {
    ellipse(context, [side + dx * 0.04, dy * 0.03 - 0.13], 0.125, 0.145, TEXT);
    ellipse(context, [side + dx * 0.1, dy * 0.1 - 0.13], 0.07, 0.075, PUPIL);
  }
}

function scared(context, { agent, stride, form }) {
  const flickers = form === "calming" && stride === 1;
  const [rim, inner] = flickers ? [colours(agent).fear, colours(agent).first] : [SOFT, colours(agent).fear];
  body(context, agent, stride, rim);
  body(context, agent, stride, inner, 0.065);
  for (const side of [-0.16, 0.16]) block(context, [side, -0.15], 0.06, 0.06, TEXT);
  context.strokeStyle = TEXT;
  context.lineWidth = 0.06;
  context.beginPath();
  [-0.19, -0.095, 0, 0.095, 0.19].forEach((x, number) => context.lineTo(x, number % 2 ? 0.07 : 0.14));
  context.stroke();
}

function ghost(context, appearance) {
  body(context, appearance.agent, appearance.stride, colourOf(appearance.agent));
  eyes(context, appearance.faces);
}

const FORMS = { pacman, ghost, scared, calming: scared };

export function appearanceOf({ number, x, y, faces, pacman: isPacman, scared: scaredTimer, carrying }) {
  const load = LOAD_THRESHOLDS.filter((threshold) => carrying >= threshold).length;
  if (isPacman) return { agent: number, form: "pacman", faces, load, stride: (x + y) % 2 };
  if (!scaredTimer) return { agent: number, form: "ghost", faces, load: 0, stride: (x + y) % 2 };
  return { agent: number, form: scaredTimer <= FLICKER_MOVES ? "calming" : "scared", faces: "", load: 0, stride: scaredTimer % 2 };
}

function cachedCanvas(key, size, draw) {
  if (!cache.has(key)) {
    const canvas = document.createElement("canvas");
    canvas.width = canvas.height = size;
    draw(canvas.getContext("2d"));
    cache.set(key, canvas);
  }
  return cache.get(key);
}

// Return a canvas of `size` by `size` pixels that shows an agent's number.
export function numberBadge(size, agent) {
  return cachedCanvas(`${size} number ${agent}`, size, (context) => {
    const middle = size / 2;
    ellipse(context, [middle, middle], middle, middle, PUPIL);
    Object.assign(context, { fillStyle: TEXT, font: `bold ${Math.round(size * 0.9)}px sans-serif`, textAlign: "center" });
    context.fillText(agent, middle, Math.round(middle + context.measureText(agent).actualBoundingBoxAscent / 2));
  });
}

// Return a canvas of `size` by `size` pixels that shows an agent with the given appearance.
export function sprite(size, appearance) {
  return cachedCanvas(`${size} ${Object.values(appearance).join(" ")}`, size, (context) => {
    context.setTransform(size, 0, 0, size, size / 2, size / 2);
    FORMS[appearance.form](context, appearance);
  });
}
