// Runs one task of the Play page at a time, such as a match or a check, and shows its progress.
import { loadingMessage } from "./engine-rpc.js";
import { viewer } from "./live-viewer.js";
import { byId } from "./page.js";
import { clearProblems, showProblems } from "./problems.js";
import { showStatus } from "./status.js";
import { workspace } from "./workspace.js";

let running;

export const isRunning = () => Boolean(running);
export const stopTask = () => running?.abort();

export function setBusy(controller) {
  running = controller;
  byId("bar").hidden = !controller;
  byId("start").classList.toggle("button-main", !controller);
  byId("start").lastChild.textContent = controller ? "Stop" : "Run";
  byId("start").disabled = false;
  for (const button of document.querySelectorAll("[data-when-idle]")) button.disabled = Boolean(controller);
}

// Abort the running task, if any, and run `action(options)` instead. `options` is meant for `callEngine`.
// Errors are shown in the status line. An error's `fault`, if any, is also shown in the editor.
export async function runTask(message, action) {
  running?.abort();
  const controller = new AbortController();
  const showProgress = (text, fraction) => {
    if (running !== controller) return;
    showStatus(text);
    byId("bar").value = fraction;
  };
  setBusy(controller);
  clearProblems();
  viewer.result.dismiss();
  showProgress(message, 0);
  byId("match").scrollIntoView({ block: "nearest" });
  try {
    await action({ signal: controller.signal, loading: (fraction) => showProgress(loadingMessage(fraction), fraction), progress: (fraction) => showProgress(message, fraction) });
  } catch (error) {
    if (running === controller && error.fault) showProblems(workspace.versions.current, { fault: error.fault });
    if (running === controller) showStatus(...(controller.signal.aborted ? ["Stopped."] : [error.message, "bad"]));
    controller.abort(); // Stop anything that the action started in parallel.
  }
  if (running === controller) setBusy(null);
}
