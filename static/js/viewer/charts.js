// The charts in the viewer's details: score, food carried and time per move. The charts are stacked in lanes that
// share the move axis, and each lane stretches to the width of its container.
import { svgElement, element } from "./elements.js";

const LANE_HEIGHT = 100;

// Return the SVG path of a step chart.
function stepPath(values, height) {
  let path = `M0 ${height(values[0])}`;
  values.forEach((value, index) => {
    if (index && value !== values[index - 1]) path += `H${index}V${height(value)}`;
  });
  return `${path}H${values.length - 1}`;
}

function lane(name, title, moves, paths) {
  const svg = svgElement("svg", { viewBox: `0 0 ${Math.max(1, moves)} ${LANE_HEIGHT}`, preserveAspectRatio: "none", "aria-hidden": "true" }, ...paths);
  return element("div", { className: `viewer-lane viewer-lane-${name}` }, element("span", { className: "viewer-lane-title" }, title), svg);
}

const path = (kind, d) => svgElement("path", { d, class: `viewer-curve viewer-${kind}` });

export function scoreLane(playback) {
  const maximum = Math.max(3, ...playback.score.map(Math.abs));
  const middle = LANE_HEIGHT / 2;
  const height = (score) => middle - (score / maximum) * (middle - 4);
  const area = (side, pick) => path(`area viewer-${side}`, `${stepPath(playback.score.map(pick), height)}V${middle}H0Z`);
  const areas = [area("red", (score) => Math.max(0, score)), area("blue", (score) => Math.min(0, score))];
  return lane("score", "Lead", playback.moves, [...areas, path("zero", `M0 ${middle}H${playback.moves}`)]);
}

export function carriedLane(playback) {
  const sums = [[0, 2], [1, 3]].map(([first, second]) => playback.agents[first].carrying.map((dots, index) => dots + playback.agents[second].carrying[index]));
  const maximum = Math.max(3, ...sums.flat());
  const height = (dots) => LANE_HEIGHT - 4 - (dots / maximum) * (LANE_HEIGHT - 12);
  return lane("carried", "Food carried", playback.moves, ["red", "blue"].map((side, index) => path(side, stepPath(sums[index], height))));
}

// Return a bar chart of the time per move for the teams whose debug logs are loaded. Return null if the logs
// contain almost no timings.
export function timeLane(playback, logs) {
  const agents = logs.flatMap((log) => log.numbers.map((number) => [number, log.agents[number]]));
  if (agents.flatMap(([, { seconds }]) => seconds.filter(Boolean)).length < 2 * logs.length) return null;
  const maximum = Math.max(0.001, ...agents.flatMap(([, { seconds }]) => seconds.map(Number)));
  const bars = agents.map(([number, { turns, seconds }]) => {
    const bar = (turn, index) => (seconds[index] ? `M${turn + 0.5} ${LANE_HEIGHT}V${LANE_HEIGHT - Math.max(2, (seconds[index] / maximum) * (LANE_HEIGHT - 8))}` : "");
    return path(`bar viewer-agent-${number}`, turns.map(bar).join(""));
  });
  return lane("time", `Time per move (max ${formatDuration(maximum)})`, playback.moves, bars);
}

export function formatDuration(seconds) {
  if (seconds >= 0.1) return `${seconds.toFixed(2)} s`;
  return `${(1000 * seconds).toFixed(seconds < 0.01 ? 1 : 0)} ms`;
}
