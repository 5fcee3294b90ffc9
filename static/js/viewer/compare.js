// Two matches side by side that move together, with a mark where they part.
import { Clock } from "./clock.js";
import { element } from "./elements.js";

const A_FEW_MOVES = 8;

// The first frame at which an agent is elsewhere or faces another way; null if there is none.
export function parting([one, other]) {
  if (one.layout !== other.layout) return 0;
  const isSame = (frame) => one.agents.every(({ cell, faces }, number) => {
    const there = other.agents[number];
    return cell[frame] === there.cell[frame] && faces[frame] === there.faces[frame];
  });
  const both = Math.min(one.moves, other.moves);
  for (let frame = 0; frame <= both; frame += 1) if (!isSame(frame)) return frame;
  return one.moves === other.moves ? null : both;
}

function words(place, move, jump) {
  if (move === null) return place.prepend(element("p", {}, "Both matches have exactly the same moves."));
  if (move === 0) return place.prepend(element("p", {}, "The two matches have different layouts or start positions."));
  const button = element("button", { type: "button", className: "viewer-decided" }, `from move ${move} onwards`);
  button.addEventListener("click", () => jump(move));
  return place.prepend(element("p", {}, "The matches differ ", button, "."));
}

// One clock for both players, which stand in `place`.
export function together(place, players) {
  const clock = new Clock(
    Math.max(...players.map(({ film }) => film.moves)),
    (frame, since) => players.forEach((player) => player.show(frame, since)),
    () => players.forEach((player) => player.controls.update()),
  );
  const move = parting(players.map(({ film }) => film));
  for (const player of players) {
    player.clock = clock;
    if (move) player.timeline.add([move, "parting", 0, "first difference between the matches"]);
  }
  place.classList.add("viewer-compare");
  words(place, move, (frame) => players[0].jump(frame));
  players[0].jump(players[0].addressed() ?? Math.max(0, (move ?? 0) - A_FEW_MOVES));
}
