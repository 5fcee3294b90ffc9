// The agents on the board: they glide from cell to cell.
import { lookOf, sprite } from "./sprites.js";

// An agent is on its way while the others move; so long it takes, in moves.
export const GLIDE = 4;
// Where the agents of one cell stand, and how large, by how many they are.
const PLACES = [
  [],
  [[0, 0, 1]],
  [[-0.15, -0.12, 0.7], [0.15, 0.12, 0.7]],
  [[-0.18, -0.16, 0.62], [0.18, -0.16, 0.62], [0, 0.17, 0.62]],
  [[-0.19, -0.19, 0.58], [0.19, -0.19, 0.58], [-0.19, 0.19, 0.58], [0.19, 0.19, 0.58]],
];

export class Figures {
  drawn = [];

  // Draws the agents of a film on a canvas whose cells are `size` pixels wide.
  draw(to, film, size, frame, since, hidden) {
    const agents = film.agents.map((_, number) => film.agent(number, frame)).filter(({ number }) => !hidden.includes(number));
    this.drawn = agents.map((agent) => {
      const here = agents.filter(({ x, y }) => x === agent.x && y === agent.y);
      const [left, top, scale] = PLACES[here.length][here.indexOf(agent)];
      const [x, y] = on(film, agent, frame, since);
      const picture = sprite(Math.round(size * scale), lookOf(agent));
      const place = (cells) => (cells + 0.5) * size - picture.width / 2;
      const at = [place(x + left), place(film.height - 1 - y + top)];
      if (since >= GLIDE) at.forEach((pixel, way) => { at[way] = Math.round(pixel); });
      to.drawImage(picture, ...at);
      return [Math.floor(at[0]), Math.floor(at[1]), picture.width + 1];
    });
  }

  // Puts back what lies under the agents that were drawn last.
  wipe(to, ground) {
    for (const [x, y, side] of this.drawn) {
      const [left, top] = [Math.max(0, x), Math.max(0, y)];
      to.drawImage(ground, left, top, side, side, left, top, side, side);
    }
  }
}

// Where an agent is on its way, `since` moves after the frame began.
function on(film, agent, frame, since) {
  for (let move = frame; move > Math.max(0, frame - GLIDE); move -= 1) {
    const before = film.agent(agent.number, move - 1);
    const way = Math.abs(before.x - agent.x) + Math.abs(before.y - agent.y);
    if (way > 1) break;
    const done = Math.min(1, (frame - move + since) / GLIDE);
    if (way === 1) return [before.x + (agent.x - before.x) * done, before.y + (agent.y - before.y) * done];
  }
  return [agent.x, agent.y];
}
