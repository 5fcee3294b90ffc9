// Curves over the moves of a match, in lanes that share the axis. A lane is as wide as its box.
import { drawn, element } from "./elements.js";

const HIGH = 100;

// A line that holds each value until it changes.
function steps(values, height) {
  let path = `M0 ${height(values[0])}`;
  values.forEach((value, at) => {
    if (at && value !== values[at - 1]) path += `H${at}V${height(value)}`;
  });
  return `${path}H${values.length - 1}`;
}

function lane(name, title, moves, paths) {
  const picture = drawn("svg", { viewBox: `0 0 ${Math.max(1, moves)} ${HIGH}`, preserveAspectRatio: "none", "aria-hidden": "true" }, ...paths);
  return element("div", { className: `viewer-lane viewer-lane-${name}` }, picture, element("span", { className: "viewer-lane-title" }, title));
}

const path = (kind, d) => drawn("path", { d, class: `viewer-curve viewer-${kind}` });

export function scoreLane(film) {
  const most = Math.max(3, ...film.score.map(Math.abs));
  const middle = HIGH / 2;
  const height = (score) => middle - (score / most) * (middle - 4);
  const area = (side, pick) => path(`area viewer-${side}`, `${steps(film.score.map(pick), height)}V${middle}H0Z`);
  const areas = [area("red", (score) => Math.max(0, score)), area("blue", (score) => Math.min(0, score))];
  return lane("score", "Lead", film.moves, [...areas, path("zero", `M0 ${middle}H${film.moves}`)]);
}

export function carriedLane(film) {
  const sums = [[0, 2], [1, 3]].map(([one, other]) => film.agents[one].carrying.map((dots, at) => dots + film.agents[other].carrying[at]));
  const most = Math.max(3, ...sums.flat());
  const height = (dots) => HIGH - 4 - (dots / most) * (HIGH - 12);
  return lane("carried", "Food carried", film.moves, ["red", "blue"].map((side, at) => path(side, steps(sums[at], height))));
}

// The time of each move of the teams whose notes are there, as bars; null where hardly any is known.
export function timeLane(film, notes) {
  const agents = notes.flatMap((one) => one.numbers.map((number) => [number, one.agents[number]]));
  if (agents.flatMap(([, { seconds }]) => seconds.filter(Boolean)).length < 2 * notes.length) return null;
  const most = Math.max(0.001, ...agents.flatMap(([, { seconds }]) => seconds.map(Number)));
  const bars = agents.map(([number, { turns, seconds }]) => {
    const bar = (turn, at) => (seconds[at] ? `M${turn + 0.5} ${HIGH}V${HIGH - Math.max(2, (seconds[at] / most) * (HIGH - 8))}` : "");
    return path(`bar viewer-agent-${number}`, turns.map(bar).join(""));
  });
  return lane("time", `Time per move (max ${told(most)})`, film.moves, bars);
}

export function told(seconds) {
  if (seconds >= 0.1) return `${seconds.toFixed(2)} s`;
  return `${(1000 * seconds).toFixed(seconds < 0.01 ? 1 : 0)} ms`;
}
