// Plays the match of this page again, as far as the site lets the visitor (tournament/web/common/match_verification.py).
import { element } from "../viewer/elements.js";
import { Refusal, ask, fetched, loadingWords } from "./engine-rpc.js";

let running;

const verdict = (tone, words) => element("p", { className: `tone-${tone}` }, element("strong", {}, words));

async function prove(address, work) {
  const { replay, images, archives, reason } = JSON.parse(new TextDecoder().decode(await fetched(address, work.signal)));
  if (!images[0]) throw new Refusal("This match cannot be verified yet because the site's sandbox has not been set up.");
  const [red, blue] = await Promise.all(archives.map((archive) => fetched(archive, work.signal)));
  const { difference } = await ask(images, { do: "prove", replay, agents: !reason }, reason ? {} : { red, blue }, work);
  if (difference) return [verdict("bad", "Verification failed: your browser got a different result."), element("p", {}, `${difference} Please tell an instructor.`)];
  const moves = `${replay.moves.length} move${replay.moves.length === 1 ? "" : "s"}`;
  const [headline, more, digest] = reason
    ? [`Verified against the rules: ${moves}, same digest.`, `${reason} For that reason, only the recorded moves were checked, without running the agents again. Every move was legal and the score is correct, but this does not prove that these agents chose the moves.`, replay.digest]
    : [`Verified: same ${moves}, same digest.`, "Both teams were re-run in your browser. They made the same moves and used the same number of instructions for each move.", replay.evidence.evidence_digest];
  return [verdict("good", headline), element("p", {}, more), element("p", { className: "mono soft" }, digest)];
}

export async function pressed(place) {
  if (running) return running.abort();
  running = new AbortController();
  const [button, status, bar] = ["button", "[role=status]", "progress"].map((which) => place.querySelector(which));
  const { signal } = running, label = button.textContent;
  const tell = (words, share) => {
    if (signal.aborted) return;
    if (status.textContent !== words) status.textContent = words;
    bar.value = share;
  };
  [button.textContent, bar.hidden] = ["Stop", false];
  const work = { signal, loading: (share) => tell(loadingWords(share), share), progress: (share) => tell("Verifying…", share) };
  status.replaceChildren(...await prove(place.dataset.proof, work).catch((error) => [signal.aborted ? "Stopped." : verdict("warn", error.message)]));
  [button.textContent, bar.hidden, running] = [label, true, null];
}
