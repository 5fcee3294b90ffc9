// The tabs above the editor, one for each file of the open code.
import { element } from "../viewer/elements.js";
import { markSelected } from "./tabs.js";

// The start of a library file's path in the tabs and the editor. No file of a team starts with a slash.
export const LIBRARY_PREFIX = "/library/";

// The main file comes first, and an open library file last.
// A long path is cut at its start, so that the file's name stays visible.
export function showFileTabs(list, { files, main }, selected, libraryPath) {
  const paths = [main, ...[...files.keys()].filter((path) => path !== main).sort(), ...(libraryPath ? [libraryPath] : [])];
  const tab = (path) => element(
    "button",
    { type: "button", role: "tab", value: path, title: path, "aria-controls": "editor" },
    element("span", { className: "play-path" }, element("bdi", {}, path === libraryPath ? path.slice(LIBRARY_PREFIX.length) : path)),
    path === libraryPath ? element("small", {}, "library, read-only") : "",
    path === main && files.size > 1 ? element("small", {}, "main") : "",
  );
  list.replaceChildren(...paths.map(tab));
  markSelected(list, selected);
  // `scrollIntoView` would also scroll the page.
  const { offsetLeft, offsetWidth } = list.children[paths.indexOf(selected)];
  list.scrollLeft = offsetLeft - (list.clientWidth - offsetWidth) / 2;
}
