// Reads a playback document (see pacman_engine/match/playback), which describes every frame of a match.
//
// Frame n is the position after n moves. A cell is encoded as the number x * height + y, where y points up.
import { isRed } from "./palette.js";

const FORMAT = "pacman-film/1";

export class FormatError extends Error {}

export function requireFormat(document, format) {
  if (document?.format === format) return document;
  const found = String(document?.format ?? "").slice(0, 40);
  throw new FormatError(`This page expects the format ${format} but received ${found || "an unknown format"}. Reload the page.`);
}

// Expand a run-length encoded list, [value, count, value, count, …], into one value per frame.
export function expandRuns(runs) {
  const values = [];
  for (let index = 0; index < runs.length; index += 2) {
    for (let left = runs[index + 1]; left > 0; left -= 1) values.push(runs[index]);
  }
  return values;
}

// Return [red's points, blue's points] for each frame. A document has `points` only if they do not follow from
// `score`, which must already be expanded.
export function pointsOf({ score, points }) {
  if (points) {
    const [red, blue] = points.map(expandRuns);
    return red.map((value, frame) => [value, blue[frame]]);
  }
  const found = [[0, 0]];
  for (let frame = 1; frame < score.length; frame += 1) {
    const [[red, blue], change] = [found.at(-1), score[frame] - score[frame - 1]];
    found.push([red + Math.max(0, change), blue + Math.max(0, -change)]);
  }
  return found;
}

const presentAt = (spans, frame) => spans.filter(([, from, until]) => from <= frame && frame < until);

export class Film {
  constructor(document) {
    Object.assign(this, requireFormat(document, FORMAT));
    this.rows = this.layout.split("\n");
    this.width = this.rows[0].length;
    this.height = this.rows.length;
    this.agents = this.agents.map((agent) => Object.fromEntries(Object.entries(agent).map(([name, runs]) => [name, expandRuns(runs)])));
    this.score = expandRuns(this.score);
  }

  // Return a playback whose only frame is the start of a match on `layout`. `names` is { red, blue }.
  static start(layout, names) {
    const playback = new Film({ format: FORMAT, layout, ...names, agents: [], score: [0, 1], moments: [] });
    const cellsOf = (symbol) => playback.rows.flatMap((row, top) => [...row].flatMap((character, x) => (character === symbol ? [(x + 1) * playback.height - 1 - top] : [])));
    const spansOf = (symbol) => cellsOf(symbol).map((cell) => [cell, 0, 1]);
    const agents = [..."1234"].map((digit) => ({ cell: cellsOf(digit), faces: ["-"], pacman: [0], scared: [0], carrying: [0] }));
    return Object.assign(playback, { agents, dots: spansOf("."), capsules: spansOf("o") });
  }

  position(cell) {
    return { x: Math.floor(cell / this.height), y: cell % this.height };
  }

  isWall(x, y) {
    return this.rows[this.height - 1 - y]?.[x] === "%";
  }

  isRedSide(x) {
    return x < Math.floor(this.width / 2);
  }

  agent(number, frame) {
    const { cell, faces, pacman, scared, carrying } = this.agents[number];
    return { number, ...this.position(cell[frame]), faces: faces[frame], pacman: pacman[frame] === 1, scared: scared[frame], carrying: carrying[frame] };
  }

  at(frame) {
    return {
      agents: this.agents.map((_, number) => this.agent(number, frame)),
      dots: presentAt(this.dots, frame).map(([cell]) => cell),
      capsules: presentAt(this.capsules, frame).map(([cell]) => cell),
      score: this.score[frame],
    };
  }

  // The event for the agent error that forfeited the match, or undefined if no error decided the match.
  get fault() {
    return this.decided ? this.moments.find(([, kind]) => kind === "fault") : undefined;
  }

  // The side that forfeited the match ("red" or "blue"), or undefined.
  get forfeitingSide() {
    return this.fault && (isRed(this.fault[2]) ? "red" : "blue");
  }

  // Return { code, text, move } for the pattern that cost `side` the most, or undefined.
  finding(side) {
    return this.analysis?.findings[side];
  }

  // Return the display name of the team that plays `side`.
  team(side) {
    return this[side] || (side === "red" ? "Red team" : "Blue team");
  }

  // Return the index of the agent whose turn it is in `frame`.
  turnAt(frame) {
    return this.order[frame % this.order.length];
  }
}
