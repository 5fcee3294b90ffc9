// The sequence of slides, derived from the document that tournament/web/projector/document.py builds.
//
// Each slide has a `kind`, the `seconds` for which it stands still at a normal pace, and in a knockout the number
// of played pairings that it has `revealed`. `upTo` is the index of the first pairing whose result is still secret.
export const PAIRINGS_PER_SLIDE = 8;
export const ROWS_PER_SLIDE = 10;

// Rounds before round `from` appear only in the bracket.
export function buildSlides(show, from) {
  const middle = show.pairings ? knockoutSlides(show.pairings, from) : standingsSlides(show.standings);
  const slides = [{ kind: "title", seconds: 8, upTo: 0 }, ...middle, { kind: "podium", seconds: 10, upTo: Infinity }];
  return slides.map((slide) => ({ ...slide, revealed: show.pairings?.slice(0, slide.upTo).filter(isPlayed).length ?? 0 }));
}

export const isPlayed = (pairing) => pairing.jobs.length > 0;

function* knockoutSlides(pairings, from) {
  let fresh = [];
  for (const [number, group] of [...groupsOf(pairings, from)].entries()) {
    const [upTo, after] = [group[0], group.at(-1) + 1];
    const pairing = pairings[upTo];
    const bracket = { kind: "bracket", seconds: 6, upTo, around: pairing, next: group, fresh };
    if (!isPlayed(pairing)) {
      if (number === 0) yield bracket; // The audience sees the bracket before any outcome.
      yield outcomeSlide(pairings, upTo);
      fresh = [...fresh, upTo];
      continue;
    }
    yield bracket;
    if (pairing.round < from) yield { kind: "bracket", seconds: 4 + group.length, upTo: after, around: pairing, next: [], fresh: group };
    else yield* [...pairingSlides(pairing, upTo), outcomeSlide(pairings, upTo)];
    fresh = pairing.round < from ? [] : group;
  }
}

// Return the indexes of the pairings that get slides, in groups whose results are revealed together. A walkover in a
// round that is not shown in full is explained in the bracket.
function groupsOf(pairings, from) {
  const groups = new Map();
  pairings.forEach((pairing, index) => {
    const key = pairing.round < from ? `${pairing.round} ${Math.floor(pairing.position / PAIRINGS_PER_SLIDE)}` : index;
    if (isPlayed(pairing) || (pairing.walkover && pairing.round >= from)) groups.set(key, [...(groups.get(key) ?? []), index]);
  });
  return groups.values();
}

function* pairingSlides(pairing, upTo) {
  for (const [attempt, matches] of pairing.jobs.entries()) {
    yield { kind: "versus", seconds: 6, upTo, pairing, isTieBreak: attempt > 0 };
    for (const [index, match] of matches.entries()) {
      yield { kind: "match", seconds: 6, upTo, pairing, match, earlier: matches.slice(0, index), isTieBreak: attempt > 0 };
    }
  }
}

function outcomeSlide(pairings, index) {
  const isFinal = index === pairings.length - 1;
  return { kind: isFinal ? "champion" : "winner", seconds: isFinal ? 10 : 6, upTo: index + 1, pairing: pairings[index] };
}

// The top ten appear one rank at a time, and the other teams one slide at a time.
function* standingsSlides(rows) {
  for (let start = Math.floor((rows.length - 1) / ROWS_PER_SLIDE) * ROWS_PER_SLIDE; start > 0; start -= ROWS_PER_SLIDE) {
    yield { kind: "standings", seconds: 8, start, first: start, last: rows.length };
  }
  const top = rows.slice(0, ROWS_PER_SLIDE);
  for (const rank of new Set(top.map((row) => row.rank).reverse())) {
    const hasRank = (row) => row.rank === rank;
    yield { kind: "standings", seconds: 5, start: 0, first: top.findIndex(hasRank), last: top.findLastIndex(hasRank) };
  }
}
