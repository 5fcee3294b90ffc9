// Handles Ctrl+S and Cmd+S on the Play page. Drafts are saved automatically, so the shortcut only confirms that.
import { element } from "../viewer/elements.js";
import { byId } from "./page.js";
import { workspace } from "./workspace.js";

const SHOWN_MS = 2500;
// The confirmation has its own element, so that it does not replace a match's result in the status line.
const notice = element("p", { className: "play-saved", role: "status" });
let timer;

async function confirmSaved() {
  const { versions } = workspace, isSaved = await versions.flush();
  const saved = versions.current?.key ? "Draft saved in this browser" : "No changes to save";
  notice.textContent = isSaved ? saved : "Draft not saved. Download your code from the Files menu.";
  notice.classList.toggle("is-failed", !isSaved);
  clearTimeout(timer);
  timer = setTimeout(() => notice.replaceChildren(), isSaved ? SHOWN_MS : 3 * SHOWN_MS);
}

byId("editor").append(notice);
document.addEventListener("keydown", (event) => {
  // On a keyboard layout without Latin letters, the shortcut is on the key in the position of S.
  const isS = /^[ -~]$/.test(event.key) ? event.key.toLowerCase() === "s" : event.code === "KeyS";
  if (!isS || !(event.ctrlKey || event.metaKey) || event.altKey || event.shiftKey) return;
  event.preventDefault();
  confirmSaved();
});
