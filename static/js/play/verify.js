// Verifies a recorded match in the browser. The agents are re-run if the server makes their code available to
// the visitor. Otherwise only the recorded moves are checked (see
// tournament/web/common/match_verification.py).
import { element } from "../viewer/elements.js";
import { Refusal, callEngine, fetchBytes, loadingMessage } from "./engine-rpc.js";

let running;

const verdict = (tone, message) => element("p", { className: `tone-${tone}` }, element("strong", {}, message));

async function verifyMatch(url, options) {
  const { replay, images, archives, library, reason } = JSON.parse(new TextDecoder().decode(await fetchBytes(url, options.signal)));
  if (!images[0]) throw new Refusal("This match cannot be verified yet because the site's sandbox has not been set up.");
  const urls = Object.entries({ red: archives[0], blue: archives[1], library }).filter(([, file]) => file);
  const files = Object.fromEntries(await Promise.all(urls.map(async ([name, file]) => [name, await fetchBytes(file, options.signal)])));
  const { difference, note } = await callEngine(images, { do: "prove", replay, agents: !reason }, files, options);
  if (difference && note) return [verdict("warn", "Not verified: your browser got a different result."), element("p", {}, `${difference} ${note}`)];
  if (difference) return [verdict("bad", "Verification failed: your browser got a different result."), element("p", {}, `${difference} Please tell an instructor.`)];
  const moves = `${replay.moves.length} move${replay.moves.length === 1 ? "" : "s"}`;
  const [headline, details, digest] = reason
    ? [`Verified against the rules: ${moves}, same digest.`, `${reason} For that reason, only the recorded moves were checked, without running the agents again. Every move was legal and the score is correct, but this does not prove that these agents chose the moves.`, replay.digest]
    : [`Verified: same ${moves}, same digest.`, `Both teams were re-run in your browser. They made the same moves${note ? `. ${note}` : " and used the same number of instructions for each move."}`, note ? replay.digest : replay.evidence.evidence_digest];
  return [verdict("good", headline), element("p", {}, details), element("p", { className: "mono soft" }, digest)];
}

export async function toggleVerification(container) {
  if (running) return running.abort();
  running = new AbortController();
  const [button, status, bar] = ["button", "[role=status]", "progress"].map((selector) => container.querySelector(selector));
  const { signal } = running, label = button.textContent;
  const showProgress = (message, fraction) => {
    if (signal.aborted) return;
    if (status.textContent !== message) status.textContent = message;
    bar.value = fraction;
  };
  [button.textContent, bar.hidden] = ["Stop", false];
  const options = { signal, loading: (fraction) => showProgress(loadingMessage(fraction), fraction), progress: (fraction) => showProgress("Verifying…", fraction) };
  status.replaceChildren(...await verifyMatch(container.dataset.proof, options).catch((error) => [signal.aborted ? "Stopped." : verdict("warn", error.message)]));
  [button.textContent, bar.hidden, running] = [label, true, null];
}
