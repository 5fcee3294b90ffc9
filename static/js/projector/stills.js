// The slides that show no match. Each function takes the show and the slide, and returns the slide's elements.
import { element } from "../viewer/elements.js";
import { bracketSlide } from "./bracket.js";
import { box, emblemOf, nameOf, slideHead } from "./parts.js";
import { ROWS_PER_SLIDE } from "./slides.js";

const MAX_TITLE_EMBLEMS = 16;
const LONG_NAME = 22; // Characters.
const ORDINALS = ["", "1st", "2nd", "3rd"];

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

function winner({ name, teams, pairings }, { pairing }) {
  const index = pairings.indexOf(pairing);
  const loser = pairing.teams.find((seed) => seed !== pairing.winner);
  const following = pairings.findLast((one) => one.feeders.includes(index));
  const outcome = following ? `Through to the ${following.heading.toLowerCase()}` : pairing.isThirdPlace ? "Third place" : "Champion";
  const score = pairing.winner in pairing.wins ? `${pairing.wins[pairing.winner]}–${pairing.wins[loser]} ` : "";
  const caption = element("span", {}, `${score}against `, nameOf(teams[loser]), pairing.note && ` · ${pairing.note}`);
  return [slideHead(name, pairing.stage), element("p", { className: "slide-lead" }, outcome), portrait(teams[pairing.winner], caption)];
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

export const STILLS = { title, bracket: bracketSlide, versus, winner, standings, podium };
