// The ladder of opponents: remembers which ones have been beaten, and offers the next one.
import { config } from "./game.js";
import { opponentChoices, opponentOf, selectOpponent } from "./match-settings.js";
import { byId } from "./page.js";
import { Remembered } from "./remembered.js";

const beaten = new Remembered(config.ladderKey, []);

const isBeaten = ({ value }) => Array.from(beaten.get()).includes(value);
const ladder = () => opponentChoices().filter(({ type }) => type === "radio");

export const ladderProgress = () => `${ladder().filter(isBeaten).length} of ${ladder().length} opponents on the ladder beaten`;

function showProgress() {
  for (const choice of opponentChoices()) {
    if (choice.type === "radio") choice.nextElementSibling.hidden = !isBeaten(choice);
    else choice.text = `${choice.dataset.label}${isBeaten(choice) ? " (beaten)" : ""}`;
  }
}

// Record a win against an opponent. Returns the { label, action } that selects the next unbeaten opponent and
// calls `run`, or undefined if there is no such opponent or the beaten one is not on the ladder.
export function recordWin({ name, url }, run) {
  if (!url) return undefined;
  beaten.set([...new Set([...Array.from(beaten.get()), name])]);
  showProgress();
  const steps = ladder(), index = steps.findIndex(({ value }) => value === name);
  const next = index >= 0 && [...steps.slice(index), ...steps].find((input) => !isBeaten(input));
  if (!next) return undefined;
  const action = () => {
    selectOpponent(next.value);
    run();
    byId("start").focus({ preventScroll: true });
  };
  return { label: `Next: ${opponentOf(next).label}`, action };
}

export function setUpLadder() {
  showProgress();
  window.addEventListener("storage", showProgress);
  byId("ladder-reset").addEventListener("click", () => {
    if (!window.confirm("Mark all opponents as not beaten?")) return;
    beaten.set([]);
    showProgress();
  });
}
