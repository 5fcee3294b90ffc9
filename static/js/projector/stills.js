// The slides that show no match. Each function takes the show and the slide, and returns the slide's elements.
import { element, svgElement } from "../viewer/elements.js";
import { bracketSlide } from "./bracket.js";
import { box, emblemOf, nameOf, slideHead } from "./parts.js";
import { ROWS_PER_SLIDE } from "./slides.js";

const MAX_TITLE_EMBLEMS = 16;
const LONG_NAME = 22; // Characters.
const ORDINALS = ["", "1st", "2nd", "3rd"];
const CROWN = "M3 13 1 3l6 4.5L12 0l5 7.5L23 3l-2 10z";
const [CONFETTI, EMBLEM_COLOURS] = [90, 6];

const headingOf = (team) => element("h2", {}, Object.assign(nameOf(team), { className: team.name.length > LONG_NAME ? "is-long" : "" }));
const portrait = (team, caption) => box("portrait", emblemOf(team), headingOf(team), element("p", {}, caption));

function title({ name, teams, rule, standings }) {
  // Entries are numbered by seed or by name, so this order gives nothing away.
  const all = Object.entries(teams).filter(([key]) => !standings || standings.some((row) => String(row.team) === key));
  return [
    box("title-emblems", ...all.slice(0, MAX_TITLE_EMBLEMS).map(([, team]) => emblemOf(team))),
    element("h1", {}, name),
    element("p", { className: "title-lead" }, rule ? `A knockout of ${all.length} teams, with three matches per pairing` : "The standings, from last place to first"),
    element("p", { className: "title-rule" }, rule ?? ""),
  ];
}

function versus({ name, teams }, { pairing, isTieBreak }) {
  const [upper, lower] = pairing.teams.map((seed) => portrait(teams[seed], `Seed ${seed}`));
  const heading = isTieBreak ? "No winner yet: three further matches" : pairing.stage;
  return [slideHead(name), element("p", { className: "slide-lead" }, heading), box("meeting", upper, element("span", {}, "vs"), lower)];
}

// Return the sentence that says how a pairing was won.
function victory(teams, pairing) {
  const loser = pairing.teams.find((seed) => seed !== pairing.winner);
  if (pairing.walkover && !loser) return element("span", {}, "Walkover: no opponent was left in the tournament");
  if (pairing.walkover) return element("span", {}, "Walkover: ", nameOf(teams[loser]), ` was ${teams[loser].removal}`);
  const score = pairing.winner in pairing.wins ? `${pairing.wins[pairing.winner]}–${pairing.wins[loser]} ` : "";
  return element("span", {}, `${score}against `, nameOf(teams[loser]), pairing.note && ` · ${pairing.note}`);
}

function winner({ name, teams, pairings }, { pairing }) {
  const index = pairings.indexOf(pairing);
  const following = pairings.findLast((one) => one.feeders.includes(index));
  const outcome = following ? `Through to the ${following.heading.toLowerCase()}` : "Third place";
  return [slideHead(name, pairing.stage), element("p", { className: "slide-lead" }, outcome), portrait(teams[pairing.winner], victory(teams, pairing))];
}

function champion({ name, teams }, { pairing }) {
  const crown = svgElement("svg", { class: "crown", viewBox: "0 0 24 14", "aria-hidden": "true" }, svgElement("path", { d: CROWN }));
  const confetti = box("confetti", ...Array.from({ length: CONFETTI }, (_, index) => confettiPiece(index)));
  return [confetti, element("p", { className: "champion-of" }, name), element("h1", {}, "Champion"), crown, portrait(teams[pairing.winner], victory(teams, pairing))];
}

// The pieces are spread evenly by two irrational steps, so the slide looks the same every time.
function confettiPiece(index) {
  const piece = element("i", { className: `emblem-${index % EMBLEM_COLOURS}` });
  piece.style.setProperty("--x", (index * 0.7549) % 1);
  piece.style.setProperty("--y", (index * 0.5698) % 1);
  piece.style.rotate = `${index * 67}deg`;
  return piece;
}

// Rows from `first` are revealed, and those up to `last` are new.
function standings({ name, teams, standings: all }, { start, first, last }) {
  const rows = all.slice(start, start + ROWS_PER_SLIDE).map(({ rank, team, figure }, offset) => {
    if (start + offset < first) return element("li", { className: "is-secret" });
    const className = start + offset <= last ? "is-fresh" : "";
    return element("li", { className }, element("b", {}, String(rank)), emblemOf(teams[team]), nameOf(teams[team]), element("span", {}, figure));
  });
  return [slideHead(name, "Standings"), element("ol", { className: start ? "ranking" : "ranking ranking-top" }, ...rows)];
}

function podium({ name, teams, podium: steps, unnamedWinners }) {
  const columns = steps.map(({ rank, team }) => box(`place place-${rank}`, emblemOf(teams[team]), headingOf(teams[team]), element("p", {}, ORDINALS[rank])));
  const head = slideHead(name, unnamedWinners ? `${unnamedWinners} more in first place` : "");
  head.append(document.getElementById("release")?.content.cloneNode(true) ?? "");
  return [head, steps.length ? box("places", ...columns) : element("p", { className: "slide-lead" }, "No team has won a point")];
}

export const STILLS = { title, bracket: bracketSlide, versus, winner, champion, standings, podium };
