// The slide with the bracket. A large bracket is shown one part at a time, so that its text stays large.
import { element } from "../viewer/elements.js";
import { box, emblemOf, nameOf, slideHead } from "./parts.js";
import { PAIRINGS_PER_SLIDE, isPlayed } from "./slides.js";

const ROUNDS_PER_SLIDE = 3; // With more columns, many names would be cut off.

export function bracketSlide({ name, teams, pairings }, { upTo, around, next, fresh }) {
  // Byes and walkovers are no secret, once their teams are known.
  const isKnown = (index) => index < upTo || (!isPlayed(pairings[index]) && pairings[index].feeders.every(isKnown));

  function line(pairing, index, side) {
    const [seed, feeder] = [pairing.teams[side], pairing.feeders[side]];
    if (feeder !== undefined && !isKnown(feeder)) return element("p", { "data-empty": "" });
    if (!seed) return element("p", { "data-empty": "" }, pairing.round === 1 ? "Bye" : "No team");
    const className = fresh.includes(feeder) ? "is-fresh" : "";
    const node = element("p", { className }, element("i", {}, String(seed)), emblemOf(teams[seed]), nameOf(teams[seed]));
    if (!isKnown(index)) return node;
    node.toggleAttribute(seed === pairing.winner ? "data-won" : "data-lost");
    const note = teams[seed].removal || (pairing.walkover ? "walkover" : "");
    node.append(isPlayed(pairing) ? element("b", {}, String(pairing.wins[seed] ?? "")) : element("em", {}, note));
    return node;
  }

  function list(shown) {
    const cards = shown.map((pairing) => {
      const index = pairings.indexOf(pairing);
      return element("li", { className: next.includes(index) ? "is-next" : "" }, box("", line(pairing, index, 0), line(pairing, index, 1)));
    });
    return [element("h2", {}, shown[0].heading), element("ol", {}, ...cards)];
  }

  const lastRound = pairings.at(-1).round;
  const firstRound = Math.max(1, Math.min(around.round, lastRound - ROUNDS_PER_SLIDE + 1));
  const parts = Math.ceil(2 ** (lastRound - firstRound) / PAIRINGS_PER_SLIDE);
  const part = parts > 1 ? Math.floor(around.position / PAIRINGS_PER_SLIDE) : 0;
  const sections = [];
  for (let round = firstRound; round <= lastRound && sections.length < ROUNDS_PER_SLIDE; round += 1) {
    const size = PAIRINGS_PER_SLIDE >> sections.length;
    const all = pairings.filter((one) => one.round === round && !one.isThirdPlace);
    sections.push(element("section", {}, ...list(all.slice(part * size, (part + 1) * size))));
  }
  const third = pairings.filter((one) => one.isThirdPlace);
  if (third.length && firstRound + sections.length > lastRound) sections.at(-1).append(box("bracket-third", ...list(third)));
  const stage = next.length === 1 ? around.stage : around.heading;
  const aside = parts > 1 ? `${stage}, part ${part + 1} of ${parts}` : stage;
  return [slideHead(name, aside), box("bracket-frame", box(`bracket rows-${Math.min(PAIRINGS_PER_SLIDE, 2 ** (lastRound - firstRound))} bracket-${lastRound}`, ...sections))];
}
