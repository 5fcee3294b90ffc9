// Plays a match with the open draft and the selected settings.
import * as game from "./game.js";
import { nameOf } from "./labels.js";
import { ladderProgress, nextOpponentStep } from "./ladder.js";
import { loadModule } from "./lazy-modules.js";
import { viewer } from "./live-viewer.js";
import { matchSettings, setUpSettings } from "./match-settings.js";
import { SUBMIT, improvementStep } from "./next-steps.js";
import { against, outcomeOf, resultTitle } from "./outcome.js";
import { showProblems } from "./problems.js";
import { button } from "./report.js";
import { showStatus } from "./status.js";
import { runTask } from "./tasks.js";
import { workspace } from "./workspace.js";

// The draft that forfeited the latest match, if any.
export let forfeited;

// Show a match while `start(team, options)` plays it with the open draft. Returns that draft as `team`, and
// the finished match as `played`.
export async function watchMatch(side, options, start) {
  const team = workspace.versions.seal();
  // The viewer keeps the previous match for now, because this one may never start.
  let hasStarted = false, pending;
  const show = (update, isOver) => {
    if (!hasStarted) viewer.clear(side);
    hasStarted = true;
    viewer.show(update, isOver);
  };
  const onUpdate = (update) => {
    pending = viewer.isReady ? null : update;
    if (!pending) show(update, false);
    options.progress(update.film.moves / update.film.length);
  };
  // The viewer loads while the match starts, and then catches up.
  const viewerReady = viewer.prepare(options.signal).then(() => pending && show(pending, false));
  const [played] = await Promise.all([start(team, { ...options, onUpdate }).finally(() => options.progress(1)), viewerReady]).catch((error) => {
    if (hasStarted) viewer.markStopped();
    throw error;
  });
  forfeited = played.fault && team;
  show(played, true);
  return { team, played };
}

// Show `caption` in the status line, and the card that `reveal()` describes when the playback ends.
export function showResultAtEnd(caption, reveal) {
  const skip = button("Skip to result", () => viewer.skipToResult());
  showStatus(caption, "", skip);
  viewer.offerResult(() => {
    if (document.activeElement === skip) viewer.player.element.focus({ preventScroll: true });
    skip.remove();
    return reveal();
  });
}

export const runMatch = () => runTask("Playing…", async (options) => {
  const settings = matchSettings(), { side, opponent, board, seed } = settings;
  const { team, played } = await watchMatch(side, options, (draft, live) => game.play(draft, settings, live));
  const { score, text, tone } = outcomeOf(played, side), isMirror = !opponent.url;
  const noteResult = (result) => workspace.versions.note(team, `${result} ${against(opponent)}`);
  showProblems(team, played);
  if (played.fault) {
    noteResult("forfeited");
    return showStatus(`${nameOf(team)} forfeited ${against(opponent)}.`);
  }
  showResultAtEnd(`${nameOf(team)} ${against(opponent)} on ${board}, seed ${seed}.`, () => {
    noteResult(text);
    const title = resultTitle(played, side, isMirror);
    if (score <= 0 || isMirror) return { title, tone: isMirror ? "live" : tone, step: improvementStep(score) };
    const step = nextOpponentStep(opponent, runMatch) ?? SUBMIT;
    return { title, tone, text: ladderProgress(), step };
  });
});

const runAllLayouts = () => runTask("Playing on all layouts…", async (options) => {
  const [module] = await Promise.all([loadModule("./all-layouts.js", options.signal), viewer.prepare(options.signal)]);
  await module.playAllLayouts(options, runAllLayouts);
});

// Connect the match settings, and show the selected layout. Not called while a recorded match is debugged.
export function setUpMatchSettings() {
  setUpSettings();
  for (const button of document.querySelectorAll("[data-all-layouts]")) button.addEventListener("click", runAllLayouts);
}
