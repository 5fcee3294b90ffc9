// Opens code in the editor: a stored draft, a submission, or files from the user's computer.
import { pickFiles, uploadLimits, buildUpload, handleDrops } from "../file-picker.js";
import { element } from "../viewer/elements.js";
import { fetchBytes } from "./engine-rpc.js";
import * as game from "./game.js";
import { byId, queryParameter } from "./page.js";
import { addToProblems, showProblems } from "./problems.js";
import { button } from "./report.js";
import { openComparisonDialog } from "./run-comparison.js";
import { showStatus } from "./status.js";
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

const openUploaded = ({ source, name }) => runTask(`Opening ${name}…`, async (options) => {
  const team = await game.open(new File([await fetchBytes(source, options.signal)], "agent.zip"), "", options);
  workspace.show({ ...team, note: name });
  workspace.mark({ file: queryParameter("file"), line: parseInt(queryParameter("line"), 10) || 1 });
  showStatus(`Opened ${name}. Your changes stay in this browser until you submit them.`);
  if (queryParameter("old")) openComparisonDialog(queryParameter("old"));
});

// Let the user open files, and open the submission that the page's URL names. The promise resolves once the
// editor shows that submission. After the user has edited it, the URL names the draft, which stays open.
export async function setUpOpening() {
  byId("chosen").addEventListener("change", ({ target }) => { open(pickFiles(target.files)); target.value = ""; });
  handleDrops(page, limits, (picked) => open(picked));
  const draft = workspace.versions.all.find(({ key }) => key === queryParameter("draft"));
  if (draft) workspace.show(draft);
  else if (page.dataset.source) await openUploaded(page.dataset);
  workspace.hasUpload = Boolean(page.dataset.source);
}
