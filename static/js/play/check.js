// Checks the open draft in the browser before it is submitted.
import { element } from "../viewer/elements.js";
import * as game from "./game.js";
import { byId } from "./page.js";
import { addToProblems, showProblems } from "./problems.js";
import { button, lacksNumpy } from "./report.js";
import { forfeited } from "./run-match.js";
import { showStatus } from "./status.js";
import { SubmitDialog } from "./submit.js";
import { workspace } from "./workspace.js";

const { versions } = workspace;
const submitDialog = new SubmitDialog(byId("hand-in-dialog"));

function passedSteps({ steps }) {
  const passed = steps.filter(({ state }) => state === "passed").map(({ name }) => game.config.steps[name]);
  return passed.length ? element("span", { className: "soft", id: "passed-steps", title: passed.join("\n") }, `${passed.length} of ${steps.length} steps passed`) : "";
}

// Check the open draft, then offer to submit it. The server repeats the check and makes the final decision,
// so the user can submit even if the check fails or cannot run in this browser. `options` comes from `runTask`.
export async function checkAndSubmit(options) {
  const team = versions.seal(), { steps } = game.config;
  const onSubmitted = async (url, submission) => {
    await versions.markSubmitted(team, submission);
    window.location.assign(url);
  };
  const offerSubmitAnyway = (verdict, note = "") => addToProblems(element("p", { className: "row row-apart" }, note, button("Submit anyway", () => submitDialog.open(team, verdict, onSubmitted))));
  const onUpdate = (update) => {
    const index = update.steps.findIndex(({ state }) => state === "running");
    if (index < 0) return;
    showStatus(`Checking: ${steps[update.steps[index].name].toLowerCase()}…`);
    byId("bar").value = index / update.steps.length;
  };
  const result = await game.check(team, byId("board")?.value ?? game.config.board, { ...options, onUpdate }).catch((error) => { offerSubmitAnyway("Your code was not checked in this browser."); throw error; });
  showProblems(team, lacksNumpy(result.fault) ? { ...result, warnings: [] } : result);
  if (result.verdict !== "ready") {
    showStatus("Your code failed the check and was not submitted.", "bad");
    return offerSubmitAnyway("Your code failed the check in this browser.", passedSteps(result));
  }
  if (result.layout_fault) {
    showProblems(team, { ...result, fault: result.layout_fault });
    showStatus("Your code was not submitted because it failed on every real layout that was tried.", "bad");
    return offerSubmitAnyway("Your code failed on every real layout that was tried. It passed only on a test layout with no inner walls.");
  }
  showStatus("Your code passed the check.", "good");
  submitDialog.open(team, `Your code passed the check${team === forfeited ? ", but it forfeited its last match because of an error" : ""}.`, onSubmitted);
}
