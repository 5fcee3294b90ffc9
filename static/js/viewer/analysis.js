// The table of what each agent did, and a side's finding. The playback's `analysis` has all of their wording
// (see pacman_engine/match/analysis). Running matches and documents of earlier releases have none.
import { element } from "./elements.js";
import { isRed } from "./palette.js";

const MAX_LISTED_MOVES = 12;

// Return a button that shows the next of the figure's moves each time it is pressed.
function figureButton({ text, moves }, name, player) {
  const listed = moves.slice(0, MAX_LISTED_MOVES).join(", ") + (moves.length > MAX_LISTED_MOVES ? ", …" : "");
  const title = `Show ${moves.length === 1 ? "move" : "moves"} ${listed}`;
  const button = element("button", { type: "button", className: "link", title }, text);
  button.setAttribute("aria-label", `${text} (${name})`);
  button.addEventListener("click", () => player.showMove(moves.find((move) => move > player.clock.frame) ?? moves[0]));
  return button;
}

function agentRow({ agent, label, cells }, columns, player) {
  const mark = element("span", { className: `viewer-dot viewer-agent-${agent} ${isRed(agent) ? "viewer-round" : ""}` });
  const figure = (cell, index) =>
    cell.moves.length ? figureButton(cell, `${label}: ${columns[index].label}`, player) : cell.text;
  const figures = cells.map((cell, index) => element("td", {}, figure(cell, index)));
  return element("tr", {}, element("th", { scope: "row" }, mark, label), ...figures);
}

// The visitor's agents come first.
export function analysisTable(player) {
  if (!player.playback.analysis) return "";
  const { columns, rows } = player.playback.analysis;
  const isOwn = ({ agent }) => player.own.includes(isRed(agent) ? "red" : "blue");
  const headings = columns.map(({ label, explanation }) => element("th", { scope: "col", title: explanation }, label));
  const body = [...rows].sort((a, b) => isOwn(b) - isOwn(a)).map((row) => agentRow(row, columns, player));
  return element(
    "table",
    { className: "viewer-figures", "aria-label": "What each agent did" },
    element("thead", {}, element("tr", {}, element("td"), ...headings)),
    element("tbody", {}, ...body),
  );
}

export function findingParagraph(player, side) {
  const { text, tip, move } = player.playback.finding(side);
  const watch = element("button", { type: "button", className: "link" }, "Watch");
  watch.addEventListener("click", () => player.watch(move));
  const team = element("strong", {}, `${player.playback.team(side)}: `);
  const advice = tip ? element("span", { className: "viewer-tip" }, tip) : "";
  return element("p", { className: `viewer-finding viewer-${side}` }, team, text, " ", watch, advice);
}
