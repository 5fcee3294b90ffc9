// The ladder of opponents. The server marks those that the team's active submission beats, because one match
// in the browser says too little.
import { opponentChoices, opponentOf, selectOpponent } from "./match-settings.js";
import { byId } from "./page.js";

export const ladderProgress = () => byId("ladder").dataset.progress;

// Return the { label, action } that selects the next stronger opponent and calls `run`, or undefined if
// `opponent` is not on the ladder or is its last.
export function nextOpponentStep(opponent, run) {
  const steps = opponentChoices().filter(({ type }) => type === "radio");
  const index = steps.findIndex(({ value }) => value === opponent.name), next = steps[index + 1];
  if (index < 0 || !next) return undefined;
  const action = () => {
    selectOpponent(next.value);
    run();
    byId("start").focus({ preventScroll: true });
  };
  return { label: `Next: ${opponentOf(next).label}`, action };
}
