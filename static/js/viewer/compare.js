// Plays two matches side by side in sync, and marks the move at which they diverge.
import { Clock } from "./clock.js";
import { element } from "./elements.js";

const LEAD_IN_MOVES = 8;

// Return the first frame in which an agent's position or direction differs between two matches, or null if
// the matches are identical.
export function firstDifference([first, second]) {
  if (first.layout !== second.layout) return 0;
  const isSame = (frame) => first.agents.every(({ cell, faces }, number) => {
    const counterpart = second.agents[number];
    return cell[frame] === counterpart.cell[frame] && faces[frame] === counterpart.faces[frame];
  });
  const commonMoves = Math.min(first.moves, second.moves);
  for (let frame = 0; frame <= commonMoves; frame += 1) if (!isSame(frame)) return frame;
  return first.moves === second.moves ? null : commonMoves;
}

function describeDifference(container, move, jump) {
  if (move === null) return container.prepend(element("p", {}, "Both matches have exactly the same moves."));
  if (move === 0) return container.prepend(element("p", {}, "The two matches have different layouts or start positions."));
  const button = element("button", { type: "button", className: "link" }, `from move ${move} onwards`);
  button.addEventListener("click", () => jump(move));
  return container.prepend(element("p", {}, "The matches differ ", button, "."));
}

// Drive both players with one clock. `container` is the element that contains them.
export function synchronise(container, players) {
  const clock = new Clock(
    Math.max(...players.map(({ playback }) => playback.moves)),
    (frame, elapsed) => players.forEach((player) => player.show(frame, elapsed)),
    () => players.forEach((player) => player.controls.update()),
  );
  const move = firstDifference(players.map(({ playback }) => playback));
  for (const player of players) {
    player.clock = clock;
    if (move) player.timeline.add([move, "parting", 0, "first difference between the matches"]);
  }
  container.classList.add("viewer-compare");
  describeDifference(container, move, (frame) => players[0].jump(frame));
  players[0].jump(players[0].moveFromUrl() ?? Math.max(0, (move ?? 0) - LEAD_IN_MOVES));
}
