// Reads a film document (pacman_engine/playback): what is seen at each frame of a match. Frame n is the
// position after n moves. Cells are numbers, x * height + y, with y up.
import { isRed } from "./palette.js";

const FORMAT = "pacman-film/1";

export class Unreadable extends Error {}

export function checked(document, format) {
  if (document?.format === format) return document;
  const found = String(document?.format ?? "").slice(0, 40);
  throw new Unreadable(`This page expects the format ${format} but received ${found || "an unknown format"}. Reload the page.`);
}

// The value of each frame, from runs: [value, frames, value, frames, …].
export function unpacked(runs) {
  const values = [];
  for (let at = 0; at < runs.length; at += 2) {
    for (let left = runs[at + 1]; left > 0; left -= 1) values.push(runs[at]);
  }
  return values;
}

const there = (stays, frame) => stays.filter(([, since, until]) => since <= frame && frame < until);

export class Film {
  constructor(document) {
    Object.assign(this, checked(document, FORMAT));
    this.rows = this.layout.split("\n");
    this.width = this.rows[0].length;
    this.height = this.rows.length;
    this.agents = this.agents.map((agent) => Object.fromEntries(Object.entries(agent).map(([name, runs]) => [name, unpacked(runs)])));
    this.score = unpacked(this.score);
  }

  // A board on which nobody has begun to play.
  static empty(layout) {
    const film = new Film({ format: FORMAT, layout, agents: [], score: [0, 1], moments: [] });
    const stays = (sign) => film.rows.flatMap((row, top) => [...row].flatMap((one, x) => (one === sign ? [[(x + 1) * film.height - 1 - top, 0, 1]] : [])));
    return Object.assign(film, { dots: stays("."), capsules: stays("o") });
  }

  place(cell) {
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
    return { number, ...this.place(cell[frame]), faces: faces[frame], pacman: pacman[frame] === 1, scared: scared[frame], carrying: carrying[frame] };
  }

  at(frame) {
    return {
      agents: this.agents.map((_, number) => this.agent(number, frame)),
      dots: there(this.dots, frame).map(([cell]) => cell),
      capsules: there(this.capsules, frame).map(([cell]) => cell),
      score: this.score[frame],
    };
  }

  // What a team forfeited by, as a moment; undefined where no fault decided the match.
  get fault() {
    return this.decided ? this.moments.find(([, kind]) => kind === "fault") : undefined;
  }

  // The side that made it.
  get faulty() {
    return this.fault && (isRed(this.fault[2]) ? "red" : "blue");
  }

  // What people call a side.
  team(side) {
    return this[side] || (side === "red" ? "Red team" : "Blue team");
  }

  // Who looks at a frame and chooses.
  turnAt(frame) {
    return this.order[frame % this.order.length];
  }
}
