// Every element with data-viewer="URL" (of a film) becomes a viewer; what stood in it is what people
// without scripts see. data-notes-red and data-notes-blue="URL" are given to those who may read them,
// data-own="red" says which side is the visitor's, data-open="red" whose notes are shown at once, unless
// those of the other side tell of the fault that decided the match.
// Two of them in an element with data-compare move together.
// An address that begins with # is that of an element of this page with the document in it.
import { together } from "./compare.js";
import { Player } from "./player.js";

async function brought(address) {
  if (address.startsWith("#")) return JSON.parse(document.querySelector(address).textContent);
  const answer = await fetch(address);
  if (!answer.ok) throw new Error(`The server returned error ${answer.status}. Reload the page.`);
  return answer.json();
}

function words(error) {
  const line = document.createElement("p");
  line.className = "viewer-words";
  line.textContent = `The replay could not be loaded. ${error.message}`;
  return line;
}

async function start(place) {
  const { viewer, own = "", open = "" } = place.dataset;
  const sources = ["red", "blue"].map((side) => [side, place.getAttribute(`data-notes-${side}`)]).filter(([, address]) => address);
  const notes = Object.fromEntries(sources.map(([side, address]) => [side, () => brought(address)]));
  try {
    const player = new Player(place, await brought(viewer), { own: own.split(" ").filter(Boolean), notes, address: true });
    place.player = player;
    requestAnimationFrame(() => setTimeout(() => performance.mark("match-shown"))); // it is painted
    if (document.activeElement === document.body) place.focus({ preventScroll: true });
    const first = [player.film.faulty, open].find((side) => notes[side]);
    if (first) await player.panel.open(first);
    const isUntouched = window.scrollY === 0 && !place.closest("[data-compare]");
    if (player.clock.frame && isUntouched) player.bring();
    return player;
  } catch (error) {
    place.append(words(error));
    return null;
  }
}

async function compare(place) {
  const players = await Promise.all([...place.querySelectorAll("[data-viewer]")].map(start));
  if (players.every(Boolean)) together(place, players);
}

document.querySelectorAll("[data-compare]").forEach(compare);
document.querySelectorAll("[data-viewer]:not([data-compare] *)").forEach(start);
