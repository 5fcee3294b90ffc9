// Draws the board of a match on a canvas.
//
// The background under the agents is redrawn only when it changes, which keeps the animation smooth without a
// GPU. Cells are a whole number of device pixels wide, so that their edges are sharp.
import { element } from "./elements.js";
import { AgentRenderer, GLIDE_MOVES } from "./agents.js";
import { CellCursor } from "./cell-cursor.js";
import { DOT, colourOf } from "./palette.js";
import { rotatePlayback } from "./rotate.js";
import { drawWalls } from "./walls.js";

const MIN_CELL_SIZE = 6;
const MIN_ROTATION_GAIN = 1.15; // Rotate the board only if its cells grow by at least this factor.
const DEATH_RING_MOVES = 8;
const OPAQUE = { alpha: false };

export class Board {
  constructor(playback, { hasNumbers = true } = {}) {
    this.orientations = [playback, rotatePlayback(playback)];
    this.playback = playback;
    this.agentRenderer = new AgentRenderer(hasNumbers);
    [this.walls, this.background, this.canvas] = [0, 1, 2].map(() => element("canvas"));
    this.canvas.setAttribute("role", "img");
    this.cursor = new CellCursor(this);
    this.element = element("div", { className: "viewer-board" }, element("div", { className: "viewer-canvas" }, this.canvas, this.cursor.element));
    this.size = 0;
  }

  // Fit the board into `width` by `height` CSS pixels, rotating it if that makes the cells larger. Return
  // true if the size or the orientation changed.
  fit(width, height, ratio = window.devicePixelRatio) {
    const sizeOf = (playback) => Math.max(MIN_CELL_SIZE, Math.floor(Math.min((width * ratio) / playback.width, (height * ratio) / playback.height)));
    const [landscape, upright] = this.orientations.map(sizeOf);
    const isUpright = upright >= landscape * MIN_ROTATION_GAIN;
    const [playback, size] = [this.orientations[Number(isUpright)], isUpright ? upright : landscape];
    if (size === this.size && ratio === this.ratio && playback === this.playback) return false;
    Object.assign(this, { playback, size, ratio, floor: null });
    this.cursor.hide();
    for (const canvas of [this.walls, this.background, this.canvas]) {
      canvas.width = playback.width * size;
      canvas.height = playback.height * size;
    }
    this.canvas.style.width = `${this.canvas.width / ratio}px`;
    drawWalls(this.walls.getContext("2d", OPAQUE), playback, size);
    return true;
  }

  // Draw a frame, `elapsed` moves after its start. `layer` is a team's debug overlay (see debug-panel.js).
  draw(frame, elapsed, layer) {
    const context = this.canvas.getContext("2d", OPAQUE);
    if (this.updateBackground(frame, elapsed, layer)) context.drawImage(this.background, 0, 0);
    else this.agentRenderer.erase(context, this.background);
    this.agentRenderer.draw(context, this, frame, elapsed, layer?.hidden ?? []);
  }

  // Redraw the background if it has changed, and return true if it was redrawn. Eaten food stays visible for
  // a few more moves, until the gliding agent reaches it.
  updateBackground(frame, elapsed, layer) {
    const late = elapsed < GLIDE_MOVES / 2 ? GLIDE_MOVES / 2 : 0;
    const isVisible = ([, from, until]) => from <= frame && frame < until + late;
    const [dots, capsules] = [this.playback.dots.filter(isVisible), this.playback.capsules.filter(isVisible)];
    const deaths = this.playback.moments.filter(([move, kind]) => kind === "death" && move <= frame && frame < move + DEATH_RING_MOVES);
    const floor = [dots, capsules, deaths, deaths.length ? frame : 0].join(" ");
    if (floor === this.floor && layer === this.layer) return false;
    Object.assign(this, { floor, layer });
    const context = this.background.getContext("2d", OPAQUE);
    context.setTransform(1, 0, 0, 1, 0, 0);
    context.drawImage(this.walls, 0, 0);
    context.setTransform(this.size, 0, 0, this.size, this.size / 2, (this.playback.height - 0.5) * this.size);
    if (layer) this.drawLayer(context, layer);
    this.drawDots(context, dots);
    this.drawCapsules(context, capsules);
    for (const death of deaths) this.drawDeath(context, death, (frame - death[0]) / DEATH_RING_MOVES);
    if (layer) this.drawRings(context, layer.rings);
    return true;
  }

  drawDots(context, dots) {
    context.fillStyle = DOT;
    context.beginPath();
    for (const [cell] of dots) {
      const { x, y } = this.playback.position(cell);
      context.moveTo(x + 0.125, -y);
      context.arc(x, -y, 0.125, 0, 2 * Math.PI);
    }
    context.fill();
  }

  drawCapsules(context, capsules) {
    for (const [cell] of capsules) {
      const { x, y } = this.playback.position(cell);
      context.fillStyle = DOT;
      context.beginPath();
      context.arc(x, -y, 0.22, 0, 2 * Math.PI);
      context.fill();
      this.circle(context, x, y, 0.325, DOT, 0.07, 0.45);
    }
  }

  circle(context, x, y, radius, colour, width, opacity) {
    context.globalAlpha = opacity;
    context.strokeStyle = colour;
    context.lineWidth = width;
    context.beginPath();
    context.arc(x, -y, radius, 0, 2 * Math.PI);
    context.stroke();
    context.globalAlpha = 1;
  }

  // Draw an expanding ring where an agent was eaten.
  drawDeath(context, [move, , agent], age) {
    const { x, y } = this.playback.agent(agent, move - 1);
    this.circle(context, x, y, 0.4 + age, colourOf(agent), 0.12, 1 - age);
  }

  drawLayer(context, { coloured, maybe }) {
    for (const [cell, colour, opacity] of [...coloured, ...maybe]) {
      const { x, y } = this.playback.position(cell);
      context.globalAlpha = opacity;
      context.fillStyle = colour;
      context.fillRect(x - 0.46, -y - 0.46, 0.92, 0.92);
    }
    context.globalAlpha = 1;
  }

  // Draw each distance reading as a ring through all cells at that Manhattan distance.
  drawRings(context, rings) {
    context.lineWidth = 0.12;
    context.setLineDash([0.3, 0.2]);
    for (const { cell, distance, agent } of rings) {
      const { x, y } = this.playback.position(cell);
      context.strokeStyle = colourOf(agent);
      context.beginPath();
      for (const [dx, dy] of [[1, 0], [0, 1], [-1, 0], [0, -1]]) context.lineTo(x + dx * distance, -y + dy * distance);
      context.closePath();
      context.stroke();
    }
    context.setLineDash([]);
  }
}
