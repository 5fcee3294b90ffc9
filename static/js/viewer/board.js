// The board of a match on one canvas. Beneath the agents lies a ground that is drawn only when it
// changes: so little is painted for each picture that a browser without a graphics card keeps up.
// Cells are a whole number of the screen's pixels wide, so that edges are sharp.
import { element } from "./elements.js";
import { Figures, GLIDE } from "./agents.js";
import { DOT, colourOf } from "./palette.js";
import { turned } from "./rotate.js";
import { drawWalls } from "./walls.js";

const LEAST = 6;
const WORTH_TURNING = 1.15; // times larger must cells become
const PUFF = 8;
const OPAQUE = { alpha: false };

export class Board {
  constructor(film) {
    this.ways = [film, turned(film)];
    this.film = film;
    this.figures = new Figures();
    [this.walls, this.ground, this.canvas] = [0, 1, 2].map(() => element("canvas"));
    this.canvas.setAttribute("role", "img");
    this.element = element("div", { className: "viewer-board" }, this.canvas);
    this.size = 0;
  }

  // Fits the board into so many pixels of the page, upright if its cells are larger then; true if it
  // has another size now.
  fit(width, height, ratio = window.devicePixelRatio) {
    const sizeOf = (film) => Math.max(LEAST, Math.floor(Math.min((width * ratio) / film.width, (height * ratio) / film.height)));
    const [lying, upright] = this.ways.map(sizeOf);
    const isUpright = upright >= lying * WORTH_TURNING;
    const [film, size] = [this.ways[Number(isUpright)], isUpright ? upright : lying];
    if (size === this.size && ratio === this.ratio && film === this.film) return false;
    Object.assign(this, { film, size, ratio, floor: null });
    for (const canvas of [this.walls, this.ground, this.canvas]) {
      canvas.width = film.width * size;
      canvas.height = film.height * size;
    }
    this.canvas.style.width = `${this.canvas.width / ratio}px`;
    drawWalls(this.walls.getContext("2d", OPAQUE), film, size);
    return true;
  }

  // A frame, `since` moves after it began; `layer` has what a team knows (notes-panel.js).
  draw(frame, since, layer) {
    const to = this.canvas.getContext("2d", OPAQUE);
    if (this.lay(frame, since, layer)) to.drawImage(this.ground, 0, 0);
    else this.figures.wipe(to, this.ground);
    this.figures.draw(to, this.film, this.size, frame, since, layer?.hidden ?? []);
  }

  // Draws the ground if it is another one now, and tells. What an agent eats is seen for some moves
  // more, until the agent gets there.
  lay(frame, since, layer) {
    const late = since < GLIDE / 2 ? GLIDE / 2 : 0;
    const isThere = ([, from, until]) => from <= frame && frame < until + late;
    const [dots, capsules] = [this.film.dots.filter(isThere), this.film.capsules.filter(isThere)];
    const deaths = this.film.moments.filter(([move, kind]) => kind === "death" && move <= frame && frame < move + PUFF);
    const floor = [dots, capsules, deaths, deaths.length ? frame : 0].join(" ");
    if (floor === this.floor && layer === this.layer) return false;
    Object.assign(this, { floor, layer });
    const to = this.ground.getContext("2d", OPAQUE);
    to.setTransform(1, 0, 0, 1, 0, 0);
    to.drawImage(this.walls, 0, 0);
    to.setTransform(this.size, 0, 0, this.size, this.size / 2, (this.film.height - 0.5) * this.size);
    if (layer) this.drawLayer(to, layer);
    this.drawDots(to, dots);
    this.drawCapsules(to, capsules);
    for (const death of deaths) this.drawDeath(to, death, (frame - death[0]) / PUFF);
    if (layer) this.drawRings(to, layer.rings);
    return true;
  }

  drawDots(to, dots) {
    to.fillStyle = DOT;
    to.beginPath();
    for (const [cell] of dots) {
      const { x, y } = this.film.place(cell);
      to.moveTo(x + 0.125, -y);
      to.arc(x, -y, 0.125, 0, 2 * Math.PI);
    }
    to.fill();
  }

  drawCapsules(to, capsules) {
    for (const [cell] of capsules) {
      const { x, y } = this.film.place(cell);
      to.fillStyle = DOT;
      to.beginPath();
      to.arc(x, -y, 0.22, 0, 2 * Math.PI);
      to.fill();
      this.circle(to, x, y, 0.325, DOT, 0.07, 0.45);
    }
  }

  circle(to, x, y, radius, colour, width, share) {
    to.globalAlpha = share;
    to.strokeStyle = colour;
    to.lineWidth = width;
    to.beginPath();
    to.arc(x, -y, radius, 0, 2 * Math.PI);
    to.stroke();
    to.globalAlpha = 1;
  }

  // A ring that opens where somebody was eaten.
  drawDeath(to, [move, , agent], age) {
    const { x, y } = this.film.agent(agent, move - 1);
    this.circle(to, x, y, 0.4 + age, colourOf(agent), 0.12, 1 - age);
  }

  drawLayer(to, { coloured, maybe }) {
    for (const [cell, colour, share] of [...coloured, ...maybe]) {
      const { x, y } = this.film.place(cell);
      to.globalAlpha = share;
      to.fillStyle = colour;
      to.fillRect(x - 0.46, -y - 0.46, 0.92, 0.92);
    }
    to.globalAlpha = 1;
  }

  // All cells that are so many steps away, walls aside: a noisy distance.
  drawRings(to, rings) {
    to.lineWidth = 0.12;
    to.setLineDash([0.3, 0.2]);
    for (const { cell, distance, agent } of rings) {
      const { x, y } = this.film.place(cell);
      to.strokeStyle = colourOf(agent);
      to.beginPath();
      for (const [dx, dy] of [[1, 0], [0, 1], [-1, 0], [0, -1]]) to.lineTo(x + dx * distance, -y + dy * distance);
      to.closePath();
      to.stroke();
    }
    to.setLineDash([]);
  }
}
