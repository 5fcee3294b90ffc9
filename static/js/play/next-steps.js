// The next steps that a result card can offer as its button. A step is { label, action }.
import { viewer } from "./live-viewer.js";
import { byId } from "./page.js";
import { workspace } from "./workspace.js";

const outsideViewer = (action) => async () => {
  if (document.fullscreenElement) await document.exitFullscreen();
  action();
};

export const SUBMIT = { label: "Submit this code", action: outsideViewer(() => byId("hand-in").click()) };
const EDIT = { label: "Edit your code", action: outsideViewer(() => workspace.editor.focus()) };
const REVIEW = { label: "Watch the deciding moment", action: () => viewer.watchFrom() };

// Return the step after a match that leads to no further opponent. `score` is the team's lead.
export const improvementStep = (score) => (score < 0 ? REVIEW : EDIT);
