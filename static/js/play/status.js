// The status line of the Play page.
import { byId } from "./page.js";

// `tone` is "good", "warn" or "bad" for an outcome, and empty for a progress message. `action` is an
// optional button to show beside the message.
export function showStatus(message, tone = "", action = "") {
  byId("status-action").replaceChildren(...(action ? [action] : []));
  if (byId("status").textContent !== message) byId("status").textContent = message;
  byId("status").className = tone && `play-outcome tone-${tone}`;
  if (tone) byId("status").scrollIntoView({ block: "nearest" });
}
