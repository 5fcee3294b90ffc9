// Entry point of the viewer in a static report. Shows the match in a URL such as
// match.html?pairing=NAME&match=2.
//
// A page that was opened from disk cannot fetch JSON. The pairing's data is therefore a script,
// pairings/NAME.js, which calls showPairing (see tournament/web/static_report/match_files.py).
import { element } from "./elements.js";
import { start } from "./main.js";

const query = new URLSearchParams(window.location.search);
const name = query.get("pairing") ?? "";
const part = (id) => document.getElementById(`match-${id}`);
const showMissing = () => { part("missing").hidden = false; };

function numberLink(match, current) {
  const link = element("a", { href: `?pairing=${name}&match=${match.number}`, "aria-label": `Match ${match.number}` }, String(match.number));
  if (match === current) link.setAttribute("aria-current", "page");
  return link;
}

function showText(pairing, match, red, blue) {
  const teamLink = (team) => element("a", { href: team.url }, team.name);
  const note = [pairing.note, match.ruling].filter(Boolean).join(" ");
  document.title = `${red.name} vs ${blue.name}, match ${match.number} · ${document.title.replace(/^.*? · /, "")}`;
  part("title").textContent = `${red.name} vs ${blue.name}`;
  part("numbers").append(...pairing.matches.map((one) => numberLink(one, match)));
  part("note").lastElementChild.textContent = note;
  part("note").hidden = !note;
  part("verdict").textContent = `Pairing: ${pairing.verdict}`;
  part("facts").append(`${match.facts} · `, element("a", { href: match.replay, download: "", className: "nowrap" }, "Download replay"));
  part("teams").append(teamLink(red), " and ", teamLink(blue));
  for (const id of ["numbers", "details"]) part(id).hidden = false;
}

window.showPairing = (pairing) => {
  const index = pairing.matches.findIndex((one) => String(one.number) === (query.get("match") ?? "1"));
  if (!pairing.playbacks[index]) return showMissing();
  const match = pairing.matches[index];
  const [red, blue] = match.redIsFirst ? pairing.teams : [...pairing.teams].reverse();
  showText(pairing, match, red, blue);
  // A team may have been renamed since the match.
  part("playback").textContent = JSON.stringify({ ...pairing.playbacks[index], red: red.name, blue: blue.name });
  part("viewer").dataset.viewer = "#match-playback";
  return start(part("viewer"));
};

if (/^[0-9a-f]+$/.test(name)) document.head.append(element("script", { src: `pairings/${name}.js`, onerror: showMissing }));
else showMissing();
