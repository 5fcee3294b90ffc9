// Debugs a recorded match: shows it with its error, and plays the open draft against the opponent's recorded
// moves (see pacman_engine/recorded_opponent.py).
import { element } from "../viewer/elements.js";
import { fetchBytes } from "./engine-rpc.js";
import * as game from "./game.js";
import { nameOf } from "./labels.js";
import { viewer } from "./live-viewer.js";
import { outcomeOf } from "./outcome.js";
import { byId } from "./page.js";
import { showProblems } from "./problems.js";
import { watchMatch } from "./run-match.js";
import { showStatus } from "./status.js";
import { runTask } from "./tasks.js";
import { workspace } from "./workspace.js";

const side = byId("debug").dataset.side;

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
  showProblems(hasPlayed ? current : null, { fault: recorded.fault, warnings: [limitation].filter(Boolean) });
  const purpose = recorded.fault && hasPlayed ? "reproduce the error" : "play it again";
  showStatus(`This is the recorded match. Press Run to ${purpose} with ${nameOf(current)}.`);
});

export const repeatMatch = () => runTask("Playing…", async (options) => {
  const recorded = await fetchMatch(options.signal);
  const played = await watchMatch(side, "in the recorded match", options, (team, live) => game.repeat(team, recorded, side, live));
  const { divergence, repetition, fault } = played, { text } = outcomeOf(played, side);
  const comparison = divergence ? `The match differs from the recorded one at move ${divergence[0]}.` : repetition;
  showStatus(`${comparison} Your team ${text}.`, fault ? "bad" : divergence ? "warn" : "good");
});
