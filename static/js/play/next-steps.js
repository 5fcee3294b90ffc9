// The next steps that a result card can offer as its button. A step is { label, action }.
import { viewer } from "./live-viewer.js";
import { byId } from "./page.js";
import { workspace } from "./workspace.js";

export const SUBMIT = { label: "Submit this code", action: () => byId("hand-in").click() };
const EDIT = { label: "Edit your code", action: () => workspace.editor.focus() };

// Return the step after a match that leads to no further opponent. `score` is the team's lead.
export function improvementStep(score) {
  const { playback } = viewer.player;
  const moment = playback.finding(viewer.side) ?? (score < 0 && playback.decided);
  if (!moment) return EDIT;
  return { label: moment.code ? "Watch it happen" : "Watch the deciding moment", action: () => viewer.watchFrom() };
}
