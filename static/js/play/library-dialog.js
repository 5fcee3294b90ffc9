// Dialog that opens a file of the course library in the editor. It is loaded when it is first needed.
import { element } from "../viewer/elements.js";
import { libraryFiles, loadLibrary } from "./library.js";
import { byId } from "./page.js";
import { button } from "./report.js";
import { workspace } from "./workspace.js";

const MAX_LISTED = 100;

const dialog = byId("library-dialog");
const [search, list, status] = ["input", "ul", "[role=status]"].map((selector) => dialog.querySelector(selector));
const depthOf = (path) => path.split("/").length;

function open(path) {
  dialog.close();
  workspace.showLibraryFile(path, libraryFiles.get(path));
}

function showMatches() {
  const words = search.value.toLowerCase().split(/\s+/);
  const paths = [...libraryFiles.keys()].filter((path) => words.every((word) => path.toLowerCase().includes(word)));
  paths.sort((a, b) => b.endsWith(".py") - a.endsWith(".py") || depthOf(a) - depthOf(b));
  const links = paths.slice(0, MAX_LISTED).map((path) => button(path, () => open(path), "link mono"));
  list.replaceChildren(...links.map((link) => element("li", {}, link)));
  if (paths.length > MAX_LISTED) status.textContent = `Showing ${MAX_LISTED} of ${paths.length} files.`;
  else status.textContent = paths.length ? "" : "No file has this name.";
}

search.addEventListener("input", showMatches);
search.addEventListener("keydown", (event) => {
  if (event.key !== "Enter") return;
  event.preventDefault();
  list.querySelector("button")?.click();
});

export async function chooseLibraryFile() {
  status.textContent = "Loading…";
  dialog.showModal();
  search.focus();
  try {
    await loadLibrary();
    showMatches();
  } catch (error) {
    status.textContent = error.message;
  }
}
