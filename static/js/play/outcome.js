// Describes the outcome of a match from the point of view of the user's team.

export const against = ({ url, label }) => `against ${url ? label : "itself"}`;

// Return { score, label, text, tone }. `score` is the points of the team on `side` minus its opponent's.
// `tone` is "good" for a win, "bad" for a loss and "warn" otherwise.
export function outcomeOf({ film: { end }, replay }, side) {
  const score = side === "red" ? end.score : -end.score, isForfeit = replay.faults.length > 0;
  const margin = isForfeit ? "forfeit" : `${Math.abs(score)} point${Math.abs(score) === 1 ? "" : "s"}`;
  if (score > 0) return { score, label: "Won", text: `won by ${margin}`, tone: "good" };
  if (score < 0) return { score, label: "Lost", text: `lost by ${margin}`, tone: "bad" };
  return { score, label: isForfeit ? "No result" : "Draw", text: isForfeit ? "could not start" : "drew", tone: "warn" };
}
