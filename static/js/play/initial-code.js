// Chooses the code that the Play page opens if its URL names no draft or submission.
import { originOf } from "./versions.js";

// Return the team's active submission, unless the user has more recent work in `draft`, the draft that was used
// last. Returns null if there is neither a draft nor a submission.
export function initialCode(draft, { team, active, newest }) {
  const submission = active ?? newest;
  if (!draft || !submission) return submission ?? draft;
  if ((originOf(draft)?.team ?? team) !== team) return submission;
  // A submission that is being checked or was rejected is not active, but it is still the user's latest work.
  if (draft.submitted) return draft.submitted.id === newest.id && newest.state !== "ready" ? newest : submission;
  return draft.at > submission.at ? draft : submission;
}
