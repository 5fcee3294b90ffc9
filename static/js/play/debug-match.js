// Debugs a recorded match: shows it with its error, and plays the open draft against the opponent's recorded
// moves (see pacman_engine/match/recorded_opponent.py).
import { element } from "../viewer/elements.js";
import { fetchBytes } from "./engine-rpc.js";
import * as game from "./game.js";
import { nameOf } from "./labels.js";
import { viewer } from "./live-viewer.js";
import { SUBMIT, improvementStep } from "./next-steps.js";
import { outcomeOf, resultTitle } from "./outcome.js";
import { byId } from "./page.js";
import { showProblems } from "./problems.js";
import { showResultAtEnd, watchMatch } from "./run-match.js";
import { showStatus } from "./status.js";
import { runTask } from "./tasks.js";
import { workspace } from "./workspace.js";

const side = byId("debug").dataset.side;
// The headline for each `ErrorStatus` of the engine.
const VERDICTS = {
  none: "Your code plays differently",
  new: "This error is new",
  repeated: "Your code still fails at the same move",
  changed: "Your code still fails",
  gone: "The error is gone",
  not_reached: "The error may still be there",
};

const fetchMatch = async (signal) => JSON.parse(new TextDecoder().decode(await fetchBytes(`${window.location.pathname}?data`, signal)));

function nameMatch({ red, blue, layout_name: layout }) {
  const team = (colour, name) => element("span", { className: `side side-${colour}` }, element("span", { className: "clip" }, name));
  byId("debug-teams").replaceChildren(team("red", red), element("span", { className: "soft" }, " vs "), team("blue", blue));
  byId("debug-layout").textContent = `${layout} · `;
}

// Show the recorded match. Its error is marked in the editor only if the submission that played is open.
export const showRecordedMatch = () => runTask("Loading the match…", async ({ signal }) => {
  const [recorded] = await Promise.all([fetchMatch(signal), viewer.prepare(signal)]), { current } = workspace.versions;
  const limitation = recorded.limitation && `${recorded.limitation} Your code may therefore choose other moves here.`;
  nameMatch(recorded.film);
  viewer.showRecording(recorded, side);
  const hasPlayed = current.id === game.config.submission;
  showProblems(hasPlayed ? current : null, { ...recorded, warnings: [limitation].filter(Boolean) });
  const purpose = recorded.fault && hasPlayed ? "reproduce the error" : "play it again";
  showStatus(`This is the recorded match: your team ${outcomeOf(recorded, side).text}. Press Run to ${purpose} with ${nameOf(current)}.`);
});

// Rename the opponent if the baseline has moved for it, so that the score is not read as a result against it.
function nameSubstitute(update) {
  const { divergence, film } = update;
  if (!divergence || film.moves <= divergence[0]) return update;
  return { ...update, film: { ...film, [side === "red" ? "blue" : "red"]: "Recording, then Baseline" } };
}

// Return the card for a match without an error that left the recording at `move`. It gives no score.
function divergenceCard(status, move) {
  const title = VERDICTS[status], step = { label: `Watch from move ${move}`, action: () => viewer.watchFrom(move) };
  if (status === "gone") return { title, tone: "good", step: SUBMIT };
  if (status === "not_reached") return { title, tone: "warn", text: "Your code did not fail, but it never reached the position in which it had failed.", step };
  return { title, tone: "live", step };
}

export const repeatMatch = () => runTask("Playing…", async (options) => {
  const recorded = await fetchMatch(options.signal);
  const repeat = (draft, live) => game.repeat(draft, recorded, side, { ...live, onUpdate: (update) => live.onUpdate(nameSubstitute(update)) }).then(nameSubstitute);
  const { team, played } = await watchMatch(side, options, repeat);
  const { divergence, fault, error_status: status } = played, caption = `${nameOf(team)} against the recorded moves.`;
  showProblems(team, played, VERDICTS[status]);
  showStatus(caption);
  if (fault) return;
  if (divergence) {
    const [move] = divergence;
    viewer.player.jump(move);
    return viewer.offerResult(() => divergenceCard(status, move), move);
  }
  const { score, tone } = outcomeOf(played, side);
  showResultAtEnd(caption, () => ({ title: resultTitle(played, side), tone, text: played.repetition, step: improvementStep(score) }));
});
