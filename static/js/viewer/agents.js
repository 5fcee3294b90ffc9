// Draws the agents on the board, and animates their movement from cell to cell.
import { appearanceOf, numberBadge, sprite } from "./sprites.js";

// Duration of the animation of one step, measured in moves of the match. An agent keeps gliding to its next
// cell while the other agents take their turns.
export const GLIDE_MOVES = 4;
// [x offset, y offset, scale] for each agent in a cell, indexed by the number of agents in that cell.
const CELL_OFFSETS = [
  [],
  [[0, 0, 1]],
  [[-0.15, -0.12, 0.7], [0.15, 0.12, 0.7]],
  [[-0.18, -0.16, 0.62], [0.18, -0.16, 0.62], [0, 0.17, 0.62]],
  [[-0.19, -0.19, 0.58], [0.19, -0.19, 0.58], [-0.19, 0.19, 0.58], [0.19, 0.19, 0.58]],
];
// The corner of the cell in which each agent in that cell shows its number.
const BADGE_CORNERS = [[-1, -1], [1, 1], [-1, 1], [1, -1]];
const MIN_BADGE_SIZE = 11; // CSS pixels.

export class AgentRenderer {
  drawn = [];

  constructor(hasNumbers) {
    this.hasNumbers = hasNumbers;
  }

  // Draw the agents and their numbers on a board whose cells are `size` device pixels wide. Agents listed in
  // `hidden` are skipped.
  draw(context, { playback, size, ratio }, frame, elapsed, hidden) {
    const agents = playback.agents.map((_, number) => playback.agent(number, frame)).filter(({ number }) => !hidden.includes(number));
    const badgeSize = Math.round(Math.min(size, Math.max(MIN_BADGE_SIZE * ratio, size / 2)));
    const badgeOffset = 0.3 + (0.4 * badgeSize) / size; // Cells. The number stays clear of the face.
    const [bodies, badges] = [[], []];
    for (const agent of agents) {
      const inSameCell = agents.filter(({ x, y }) => x === agent.x && y === agent.y), index = inSameCell.indexOf(agent);
      const [left, top, scale] = CELL_OFFSETS[inSameCell.length][index];
      const [x, y] = glidePosition(playback, agent, frame, elapsed), row = playback.height - 1 - y;
      const [badgeLeft, badgeTop] = BADGE_CORNERS[index].map((sign) => sign * badgeOffset);
      bodies.push([sprite(Math.round(size * scale), appearanceOf(agent)), x + left, row + top]);
      if (this.hasNumbers) badges.push([numberBadge(badgeSize, agent.number), x + badgeLeft, row + badgeTop]);
    }
    this.drawn = [...bodies, ...badges].map(([image, ...centre]) => {
      const exact = centre.map((cells) => (cells + 0.5) * size - image.width / 2);
      const position = elapsed >= GLIDE_MOVES ? exact.map(Math.round) : exact;
      context.drawImage(image, ...position);
      return [...position.map(Math.floor), image.width + 1];
    });
  }

  // Erase the agents that were drawn last by restoring the background under them.
  erase(context, background) {
    for (const [x, y, side] of this.drawn) {
      const [left, top] = [Math.max(0, x), Math.max(0, y)];
      context.drawImage(background, left, top, side, side, left, top, side, side);
    }
  }
}

// Return an agent's interpolated [x, y] position, `elapsed` moves after the start of the frame.
function glidePosition(playback, agent, frame, elapsed) {
  for (let move = frame; move > Math.max(0, frame - GLIDE_MOVES); move -= 1) {
    const before = playback.agent(agent.number, move - 1);
    const distance = Math.abs(before.x - agent.x) + Math.abs(before.y - agent.y);
    if (distance > 1) break;
    const fraction = Math.min(1, (frame - move + elapsed) / GLIDE_MOVES);
    if (distance === 1) return [before.x + (agent.x - before.x) * fraction, before.y + (agent.y - before.y) * fraction];
  }
  return [agent.x, agent.y];
}
