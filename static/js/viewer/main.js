// Entry point of the match viewer. Turns every element with data-viewer="URL" into a viewer for the playback
// document at that URL. The element's original content is the fallback for visitors without JavaScript.
//
// Optional attributes:
// - data-notes-red, data-notes-blue: the URL of a team's debug log. Set only if the visitor may read the log.
// - data-editor-red, data-editor-blue: the URL of the page that debugs this side of the match in the editor.
// - data-own: the visitor's side, such as "red".
// - data-open: the side whose debug log is opened first. If an agent's error decided the match and that
//   team's log is available, that log is opened instead.
//
// Two viewers inside an element with data-compare play in sync. A URL that starts with # refers to an element
// on this page that contains the JSON document.
import { synchronise } from "./compare.js";
import { Player } from "./player.js";

async function loadDocument(url) {
  if (url.startsWith("#")) return JSON.parse(document.querySelector(url).textContent);
  const response = await fetch(url);
  if (!response.ok) throw new Error(`The server returned error ${response.status}. Reload the page.`);
  return response.json();
}

function errorElement(error) {
  const line = document.createElement("p");
  line.className = "viewer-words";
  line.textContent = `The replay could not be loaded. ${error.message}`;
  return line;
}

export async function start(container) {
  const { viewer, own = "", open = "" } = container.dataset;
  const urlsBySide = (name) => ["red", "blue"].map((side) => [side, container.getAttribute(`data-${name}-${side}`)]).filter(([, url]) => url);
  const logLoaders = Object.fromEntries(urlsBySide("notes").map(([side, url]) => [side, () => loadDocument(url)]));
  const editorUrls = Object.fromEntries(urlsBySide("editor"));
  try {
    const player = new Player(container, await loadDocument(viewer), { own: own.split(" ").filter(Boolean), logLoaders, editorUrls, useUrlHash: true });
    container.player = player;
    // Runs after the first paint.
    requestAnimationFrame(() => setTimeout(() => performance.mark("match-shown")));
    if (document.activeElement === document.body) container.focus({ preventScroll: true });
    const first = [player.playback.forfeitingSide, open].find((side) => logLoaders[side]);
    if (first) await player.panel.open(first);
    const isUntouched = window.scrollY === 0 && !container.closest("[data-compare]");
    if (isUntouched && (player.clock.frame || player.isBoardCovered())) player.revealBoard();
    return player;
  } catch (error) {
    container.append(errorElement(error));
    return null;
  }
}

async function compare(container) {
  const players = await Promise.all([...container.querySelectorAll("[data-viewer]")].map(start));
  if (players.every(Boolean)) synchronise(container, players);
}

document.querySelectorAll("[data-compare]").forEach(compare);
document.querySelectorAll("[data-viewer]:not([data-compare] *)").forEach(start);
