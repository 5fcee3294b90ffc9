// Draws the walls as rounded shapes with a thin, bright edge. The shape of a wall cell depends only on its
// neighbours, so each distinct shape is drawn once, in four quarters, and then copied.
import { element } from "./elements.js";
import { BLUE_SIDE, RED_SIDE } from "./palette.js";

const INSET = 0.2;
const EDGE = 0.085;
const CORNERS = [[-1, -1], [1, -1], [-1, 1], [1, 1]];
const AROUND = [[-1, -1], [0, -1], [1, -1], [-1, 0], [1, 0], [-1, 1], [0, 1], [1, 1]];

// Trace the quarter of a wall cell between the cell's centre and its corner (x, y). `beside`, `above` and
// `diagonal` are true for neighbours that are walls. The shape stays `gap` pixels away from the other
// neighbours.
function traceQuarter(context, [cx, cy], [x, y], gap, [beside, above, diagonal]) {
  const [dx, dy] = [Math.sign(x - cx), Math.sign(y - cy)];
  const [inX, inY] = [beside ? x : x - dx * gap, above ? y : y - dy * gap];
  context.moveTo(cx, cy);
  if (!beside && !above) {
    context.lineTo(inX, cy);
    context.arcTo(inX, inY, cx, inY, Math.min(Math.abs(inX - cx), Math.abs(inY - cy)));
    context.lineTo(cx, inY);
  } else if (beside && above && !diagonal) {
    context.lineTo(x, cy);
    context.lineTo(x, y - dy * gap);
    context.arcTo(x - dx * gap, y - dy * gap, x - dx * gap, y, gap);
    context.lineTo(x - dx * gap, y);
    context.lineTo(cx, y);
  } else {
    context.lineTo(inX, cy);
    context.lineTo(inX, inY);
    context.lineTo(cx, inY);
  }
}

// Draw a wall cell with its top left corner at (left, 0). `isWall(dx, dy)` returns true if that neighbour is
// a wall, with y pointing down.
function drawCell(context, left, size, side, isWall) {
  const half = Math.floor(size / 2); // Quarters must meet at whole pixels, or a seam would be visible.
  for (const [colour, gap] of [[side.edge, INSET], [side.wall, INSET + EDGE]]) {
    context.fillStyle = colour;
    context.beginPath();
    for (const [dx, dy] of CORNERS) {
      const corner = [dx < 0 ? left : left + size, dy < 0 ? 0 : size];
      traceQuarter(context, [left + half, half], corner, gap * size, [isWall(dx, 0), isWall(0, dy), isWall(dx, dy)]);
    }
    context.fill();
  }
}

// Group one side's wall cells by shape. Each group is { around, positions }, where `around` records which
// neighbours are walls.
function groupByShape(playback, isRed) {
  const groups = new Map();
  for (let x = 0; x < playback.width; x += 1) {
    for (let y = 0; y < playback.height; y += 1) {
      if (playback.isRedSide(x, y) !== isRed || !playback.isWall(x, y)) continue;
      const around = AROUND.map(([dx, dy]) => playback.isWall(x + dx, y - dy));
      const shape = around.join();
      if (!groups.has(shape)) groups.set(shape, { around, positions: [] });
      groups.get(shape).positions.push([x, playback.height - 1 - y]);
    }
  }
  return [...groups.values()];
}

export function drawWalls(context, playback, size) {
  for (const [side, isRed] of [[RED_SIDE, true], [BLUE_SIDE, false]]) {
    context.fillStyle = side.floor;
    for (let x = 0; x < playback.width; x += 1) {
      for (let y = 0; y < playback.height; y += 1) {
        if (playback.isRedSide(x, y) === isRed) context.fillRect(x * size, (playback.height - 1 - y) * size, size, size);
      }
    }
    const kinds = groupByShape(playback, isRed);
    const samples = element("canvas", { width: kinds.length * size, height: size });
    const sampleContext = samples.getContext("2d");
    kinds.forEach(({ around }, number) => {
      const isWall = (dx, dy) => around[AROUND.findIndex(([x, y]) => x === dx && y === dy)];
      drawCell(sampleContext, number * size, size, side, isWall);
    });
    kinds.forEach(({ positions }, number) => {
      for (const [x, y] of positions) context.drawImage(samples, number * size, 0, size, size, x * size, y * size, size, size);
    });
  }
}
