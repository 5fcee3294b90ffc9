// Reads the notes of one team on a match (pacman_engine/playback/debug_log.py).
import { checked, unpacked } from "./playback.js";
import { colourOf } from "./palette.js";

const FORMAT = "pacman-notes/1";
const LATEST = 6;

export class Notes {
  constructor(document, film) {
    Object.assign(this, checked(document, FORMAT));
    this.film = film;
    this.numbers = Object.keys(this.agents).map(Number);
    this.seen = Object.entries(this.seen).map(([enemy, runs]) => [Number(enemy), unpacked(runs)]);
  }

  // The last turn of an agent up to a frame: its number among the agent's turns, -1 before the first.
  turn(agent, frame) {
    const { turns } = this.agents[agent];
    let [low, high] = [0, turns.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (turns[middle] <= frame) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }

  // What an agent has told up to a frame, the latest first.
  told(agent, frame) {
    const found = [];
    for (let at = this.before(frame); at >= 0 && found.length < LATEST; at -= 1) {
      const call = this.calls[at];
      if (call.agent === agent && (call.stdout || call.stderr)) found.push(call);
    }
    return found;
  }

  // The last call up to a frame.
  before(frame) {
    let [low, high] = [0, this.calls.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.calls[middle].move <= frame) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }

  // What the team had drawn on the board: cells with colour and strength.
  drawing(frame) {
    const coloured = new Map();
    let maybe = null;
    let open = true;
    for (let at = this.before(frame); at >= 0 && (open || !maybe); at -= 1) {
      const call = this.calls[at];
      maybe ??= call.maybe ?? null;
      if (!open) continue;
      for (const [colour, cells] of Object.entries(call.coloured ?? {})) {
        for (const cell of cells) if (!coloured.has(cell)) coloured.set(cell, `#${colour}`);
      }
      if (call.cleared) open = false;
    }
    return {
      coloured: [...coloured].map(([cell, colour]) => [cell, colour, 0.55]),
      maybe: (maybe ?? []).flatMap((places, agent) => shaded(places, colourOf(agent))),
    };
  }

  // What the eyes of an agent met: enemies out of sight, and how far away it was told they were.
  sight(agent, frame) {
    const hidden = this.seen.filter(([, seen]) => !seen[frame]).map(([enemy]) => enemy);
    const turn = this.turn(agent, frame);
    if (turn < 0) return { hidden, rings: [] };
    const { turns, told } = this.agents[agent];
    const cell = this.film.agents[agent].cell[turns[turn]];
    return { hidden, rings: hidden.map((enemy) => ({ cell, agent: enemy, distance: Math.max(0, told[enemy][turn]) })) };
  }
}

// Places come in pairs: a cell, and its probability in ten thousandths.
function shaded(places, colour) {
  const found = [];
  for (let at = 0; at < places.length; at += 2) found.push([places[at], colour, 0.1 + 0.5 * Math.sqrt(places[at + 1] / 10000)]);
  return found;
}
