// Live updates of a tournament's page from one feed, whose URL is in <main data-feed>.
//
// The feed has a fragment for each element with data-live, with the same id. It is the same for all spectators,
// so this script highlights the visitor's team, which is in <main data-own-team>.
import { announce, poll, watchAll } from "./live.js";
import { morph } from "./morph.js";

const INTERVAL_MS = 3000;

function updatePart(part, fresh) {
  const { say } = part.dataset;
  const hadFocus = part.contains(document.activeElement);
  morph(part, fresh);
  part.dispatchEvent(new CustomEvent("live:changed", { bubbles: true, detail: { old: part } }));
  // The focused team may have moved to another block of the cross-table.
  if (hadFocus && !part.contains(document.activeElement)) part.querySelector(".table-frame")?.focus({ preventScroll: true });
  if (part.dataset.say !== say) announce(part.dataset.say);
}

function update(fragments, ownTeam) {
  for (const element of fragments.querySelectorAll("[data-team]")) {
    if (element.dataset.team === ownTeam) element.classList.add("is-own");
  }
  for (const part of document.querySelectorAll("[data-live]")) {
    const fresh = fragments.getElementById(part.id);
    if (fresh) updatePart(part, fresh);
    else part.remove();
  }
}

function reportStop(header) {
  const text = "Live updates have stopped. Reload the page to see the current state.";
  header.append(Object.assign(document.createElement("p"), { className: "note", textContent: text }));
  announce(text);
}

export async function watchFeed(url, ownTeam) {
  const header = document.getElementById("progress");
  const hasEnded = await poll(() => header.dataset.live && url, (fragments) => update(fragments, ownTeam), INTERVAL_MS);
  if (hasEnded) watchAll(); // The banner may still show another tournament that is running.
  else reportStop(header);
}
