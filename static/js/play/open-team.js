// Opens code in the editor: files from the user's computer, or the line of a submission that the URL names.
import { pickFiles, uploadLimits, buildUpload, handleDrops } from "../file-picker.js";
import { element } from "../viewer/elements.js";
import * as game from "./game.js";
import { nameOf } from "./labels.js";
import { withModule } from "./lazy-modules.js";
import { byId, queryParameter } from "./page.js";
import { addToProblems, showProblems } from "./problems.js";
import { button, ownFrames } from "./report.js";
import { showStatus } from "./status.js";
import { submissions } from "./submissions.js";
import { runTask } from "./tasks.js";
import { workspace } from "./workspace.js";

const page = byId("play"), limits = uploadLimits(page);

const open = (picked, main = "") => runTask("Opening…", async (options) => {
  const file = await buildUpload(await picked, limits);
  const team = await game.open(file, main, options).catch((error) => {
    const choices = (error.choices ?? []).map((path) => button(path, () => open(picked, path)));
    if (choices.length) addToProblems(element("p", { className: "row" }, ...choices));
    throw error;
  });
  workspace.add(team, file.name);
  showProblems(team, team);
  showStatus(`Opened ${file.name}. Press Run to play a match.`);
});

function followLink(submission) {
  showStatus(`Opened ${nameOf(submission)}. Your changes stay in this browser until you submit them.`);
  const { fault } = game.config, [frame] = fault ? ownFrames(fault) : [];
  const file = queryParameter("file"), line = parseInt(queryParameter("line"), 10) || 1;
  if (fault && (!file || (file === frame?.file && line === frame.line))) showProblems(submission, { fault });
  else if (file) {
    workspace.mark({ file, line });
    byId("editor").scrollIntoView({ block: "nearest" });
  }
  if (queryParameter("old")) withModule("./run-comparison.js", (module) => module.openComparisonDialog(queryParameter("old")));
  const other = submissions.find(queryParameter("diff"));
  if (other) workspace.showDiff(other, submission);
}

// Let the user open files. If the page's own submission is open, apply the URL's parameters to it.
export function setUpOpening() {
  byId("chosen").addEventListener("change", ({ target }) => { open(pickFiles(target.files)); target.value = ""; });
  handleDrops(page, limits, (picked) => open(picked));
  const { current } = workspace.versions;
  if (current.id === game.config.submission) followLink(current);
}
