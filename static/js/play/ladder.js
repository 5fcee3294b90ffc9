// The ladder of opponents: remembers which ones have been beaten, and offers the next one.
import { opponentInputs, opponentOf, selectOpponent } from "./match-settings.js";
import { byId } from "./page.js";
import { Remembered } from "./remembered.js";
import { button } from "./report.js";

const beaten = new Remembered("play-beaten", []);

const isBeaten = ({ value }) => Array.from(beaten.get()).includes(value);
const ladder = () => opponentInputs().filter(({ dataset }) => dataset.stepNumber);

function showProgress() {
  for (const input of opponentInputs()) input.parentElement.querySelector(".play-beaten").hidden = !isBeaten(input);
  byId("ladder-progress").textContent = `${ladder().filter(isBeaten).length} of ${ladder().length} beaten`;
}

// Record a win against an opponent. Returns a button that selects the next unbeaten opponent on the ladder
// and calls `run`, or undefined if there is no such opponent or the beaten one is not on the ladder.
export function recordWin({ name, url }, run) {
  if (!url) return undefined;
  beaten.set([...new Set([...Array.from(beaten.get()), name])]);
  showProgress();
  const steps = ladder(), index = steps.findIndex(({ value }) => value === name);
  const next = index >= 0 && [...steps.slice(index), ...steps].find((input) => !isBeaten(input));
  if (!next) return undefined;
  return button(`Play next: ${opponentOf(next).label}`, () => {
    selectOpponent(next.value);
    run();
    byId("start").focus({ preventScroll: true });
  });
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
