// Starts a comparison of the open draft with an earlier draft or submission.
import { Comparison } from "./compare.js";
import { byId } from "./page.js";
import { showPanel } from "./panels.js";
import { showStatus } from "./status.js";
import { runTask } from "./tasks.js";
import { workspace } from "./workspace.js";

const { versions } = workspace;
const comparison = new Comparison(byId("compare-dialog"), byId("comparison"));

const compare = (choice) => runTask("Comparing…", async (options) => {
  let isShown = false;
  const onUpdate = ({ share }) => {
    options.progress(share);
    if (isShown) return;
    isShown = true;
    byId("results").prepend(byId("comparison"));
    showPanel("results");
  };
  const { verdict, headline } = await comparison.play(versions.seal(), choice, options, onUpdate);
  showStatus(headline, { better: "good", worse: "bad" }[verdict] ?? "warn");
});

// `old` is the ID of the submission to select, if any.
export const openComparisonDialog = (old) => comparison.openDialog(versions, compare, old);
