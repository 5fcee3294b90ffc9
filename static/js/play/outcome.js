// Describes the outcome of a match from the point of view of the user's team.
import { expandRuns, pointsOf } from "../viewer/playback.js";

export const against = ({ url, label }) => `against ${url ? label : "itself"}`;

// Return the title of the result card, such as "You won 14–6". In a mirror match, the title names the side.
export function resultTitle(played, side, isMirror = false) {
  const { score } = outcomeOf(played, side), [red, blue] = pointsOf({ ...played.film, score: expandRuns(played.film.score) }).at(-1);
  const points = side === "red" ? `${red}–${blue}` : `${blue}–${red}`;
  if (!score) return `Draw ${points}`;
  const subject = isMirror ? { red: "Red", blue: "Blue" }[side] : "You";
  return `${subject} ${score > 0 ? "won" : "lost"} ${played.replay.faults.length ? "by forfeit" : points}`;
}

// Return { score, label, text, tone }. `score` is the points of the team on `side` minus its opponent's.
// `tone` is "good" for a win, "bad" for a loss and "warn" otherwise.
export function outcomeOf({ film: { end }, replay }, side) {
  const score = side === "red" ? end.score : -end.score, isForfeit = replay.faults.length > 0;
  const margin = isForfeit ? "forfeit" : `${Math.abs(score)} point${Math.abs(score) === 1 ? "" : "s"}`;
  if (score > 0) return { score, label: "Won", text: `won by ${margin}`, tone: "good" };
  if (score < 0) return { score, label: "Lost", text: `lost by ${margin}`, tone: "bad" };
  return { score, label: isForfeit ? "No result" : "Draw", text: isForfeit ? "could not start" : "drew", tone: "warn" };
}
