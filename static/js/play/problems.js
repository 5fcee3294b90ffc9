// The errors and warnings of the latest match or check.
import { viewer } from "./live-viewer.js";
import { byId } from "./page.js";
import { isPanelOpen, selectPanel, setCount, showPanel } from "./panels.js";
import { faultCard, ownFrames, placeOf, toast } from "./report.js";
import { showStatus } from "./status.js";
import { workspace } from "./workspace.js";

const findings = byId("findings");

// After an edit, the next step is to run the code, so Debug is no longer the yellow button.
workspace.onEdit = () => findings.querySelector(".play-failure > .button-main")?.classList.remove("button-main");

export function clearProblems() {
  findings.replaceChildren();
  setCount("problems", 0);
  workspace.editor.unmark();
}

// Add an element below the problems, such as a button that offers a way to continue.
export function addToProblems(node) {
  findings.append(node);
  showPanel("problems");
}

// Show an agent's error and any warnings. The failing line is highlighted automatically only if the draft
// that failed is still open. An error opens the Problems tab, and so do warnings unless the user is
// reading the console or the results. `film` is present if the error is from the match on the board.
export function showProblems(team, { fault, warnings = [], film }, verdict = "") {
  const debug = (frame) => {
    if (film) viewer.player.jump(fault.move);
    workspace.mark(frame, fault, true);
    workspace.editor.focus();
    const isOpen = workspace.versions.current.files.has(frame.file);
    showStatus(isOpen ? `The cursor is at ${placeOf(frame)}. Edit the code, then press Run.` : `The open code has no file ${frame.file}.`);
  };
  findings.replaceChildren(...(fault ? [faultCard(fault, debug, { verdict, move: film && fault.move })] : []), ...warnings.map((message) => toast(message)));
  byId("panel-problems").scrollTop = 0;
  if (fault) viewer.result.clear();
  setCount("problems", findings.children.length, fault ? "bad" : "warn");
  if (fault) showPanel("problems");
  else if (warnings.length && isPanelOpen("rules")) selectPanel("problems");
  const [location] = fault ? ownFrames(fault) : [];
  if (location && team === workspace.versions.current) workspace.mark(location, fault);
}
