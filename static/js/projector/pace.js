// The speed of the show. One scale applies to all matches, so the speed does not give away how long a match lasts.
const [QUIET, STALLED] = [1, 0.3]; // The weight of a move, which is proportional to its time on screen.
const WEIGHTS = { lead: 7, home: 4, death: 5, capsule: 4 };
const [LEAD_IN, LEAD_OUT, STALLED_AFTER] = [24, 12, 80]; // Moves.
const CLOSE_SCORE = 2;
const [FASTEST, SLOWEST] = [1 / 300, 1 / 6]; // Seconds per move.
const [SHORTEST_STILL, LONGEST_STILL] = [0.5, 2]; // Factors for a slide's `seconds`.
const NORMAL = 1 / 36; // Seconds per quiet move.
const SHARE_OF_STILLS = 0.3;

const clamp = (value, low, high) => Math.min(high, Math.max(low, value));
const sum = (values) => values.reduce((total, value) => total + value, 0);

// Return the weight of each move. Every change of the lead is equally slow, whether or not it is the last.
export function weightsOf({ moves, length, moments, score }) {
  const events = moments.filter(([, kind]) => kind in WEIGHTS).map(([move, kind]) => [move, WEIGHTS[kind]]);
  // Food that scores when it is eaten has no moments, but the match has not stalled.
  score.forEach((now, move) => move && now !== score[move - 1] && events.push([move, QUIET]));
  if (Math.abs(score[length - LEAD_IN]) <= CLOSE_SCORE) events.push([length, WEIGHTS.home]);
  const weights = Array.from({ length: moves + 1 }, (_, move) => (move < STALLED_AFTER ? QUIET : STALLED));
  for (const [at, weight] of events) {
    for (let move = Math.max(0, at - 2 * LEAD_IN); move <= Math.min(moves, at + STALLED_AFTER); move += 1) {
      const nearness = move < at ? 2 * (1 - (at - move) / LEAD_IN) : 2 * (1 - (move - at) / LEAD_OUT);
      weights[move] = Math.max(weights[move], QUIET + (weight - QUIET) * clamp(nearness, 0, 1));
    }
  }
  return weights;
}

export const normalLength = (stills, matches) => stills + NORMAL * sum(matches.flat());

// Return the pace at which the show comes closest to `seconds`. `matches` has the weights of each match, and
// `stills` is the sum of the slides' `seconds`.
export function fitPace(seconds, stills, matches) {
  const counts = new Map();
  for (const weight of matches.flat()) counts.set(weight, (counts.get(weight) ?? 0) + 1);
  const perMove = (weight, scale) => clamp(weight * scale, FASTEST, SLOWEST);
  const playing = (scale) => sum([...counts].map(([weight, moves]) => moves * perMove(weight, scale)));
  const budget = seconds - stills * clamp((seconds * SHARE_OF_STILLS) / stills, SHORTEST_STILL, 1);
  let [low, high] = [FASTEST / STALLED / 4, SLOWEST / 2]; // Even at the limits, quiet moves stay faster.
  while (high - low > 1e-7) {
    const middle = (low + high) / 2;
    if (playing(middle) > budget) high = middle;
    else low = middle;
  }
  const still = clamp((seconds - playing(low)) / stills, SHORTEST_STILL, LONGEST_STILL);
  return { still, secondsPerMove: (weight) => perMove(weight, low), seconds: playing(low) + still * stills };
}
