// Reads one team's debug log for a match, which contains its agents' output, drawings, observations and
// timings (see pacman_engine/match/playback/debug_log.py).
import { requireFormat, expandRuns } from "./playback.js";
import { colourOf } from "./palette.js";

const FORMAT = "pacman-notes/1";
const MAX_RECENT_CALLS = 6;

export class DebugLog {
  constructor(document, playback) {
    Object.assign(this, requireFormat(document, FORMAT));
    this.playback = playback;
    this.numbers = Object.keys(this.agents).map(Number);
    this.seen = Object.entries(this.seen).map(([enemy, runs]) => [Number(enemy), expandRuns(runs)]);
  }

  // Return the index of an agent's last turn at or before `frame`, or -1 before the agent's first turn.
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

  // Return an agent's most recent calls that printed output, up to `frame`, newest first.
  recentOutput(agent, frame) {
    const found = [];
    for (let index = this.lastCallIndex(frame); index >= 0 && found.length < MAX_RECENT_CALLS; index -= 1) {
      const call = this.calls[index];
      if (call.agent === agent && (call.stdout || call.stderr)) found.push(call);
    }
    return found;
  }

  // Return the index of the last call at or before `frame`, or -1 if there is none.
  lastCallIndex(frame) {
    let [low, high] = [0, this.calls.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.calls[middle].move <= frame) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }

  // Return the team's debug drawings at `frame`. `coloured` contains the painted cells and `maybe` the
  // probability distributions, both as lists of [cell, colour, opacity].
  drawing(frame) {
    const coloured = new Map();
    let maybe = null;
    let open = true;
    for (let index = this.lastCallIndex(frame); index >= 0 && (open || !maybe); index -= 1) {
      const call = this.calls[index];
      maybe ??= call.maybe ?? null;
      if (!open) continue;
      for (const [colour, cells] of Object.entries(call.coloured ?? {})) {
        for (const cell of cells) if (!coloured.has(cell)) coloured.set(cell, `#${colour}`);
      }
      if (call.cleared) open = false;
    }
    return {
      coloured: [...coloured].map(([cell, colour]) => [cell, colour, 0.55]),
      maybe: (maybe ?? []).flatMap((distribution, agent) => shadeCells(distribution, colourOf(agent))),
    };
  }

  // Return an agent's view at `frame`. `hidden` lists the enemies that are out of sight, and `rings` contains
  // the agent's distance reading for each of them, if it has readings.
  agentView(agent, frame) {
    const hidden = this.seen.filter(([, seen]) => !seen[frame]).map(([enemy]) => enemy);
    const turn = this.turn(agent, frame);
    if (turn < 0) return { hidden, rings: [] };
    const { turns, told: readings } = this.agents[agent];
    const cell = this.playback.agents[agent].cell[turns[turn]];
    return { hidden, rings: hidden.filter((enemy) => readings[enemy]).map((enemy) => ({ cell, agent: enemy, distance: Math.max(0, readings[enemy][turn]) })) };
  }
}

// Convert a distribution to a list of [cell, colour, opacity]. `distribution` is a flat list of pairs: a
// cell, and its probability in ten-thousandths.
function shadeCells(distribution, colour) {
  const found = [];
  for (let index = 0; index < distribution.length; index += 2) found.push([distribution[index], colour, 0.1 + 0.5 * Math.sqrt(distribution[index + 1] / 10000)]);
  return found;
}
