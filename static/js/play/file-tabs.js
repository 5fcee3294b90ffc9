// The tabs above the editor, one for each file of the open code.
import { element } from "../viewer/elements.js";
import { markSelected } from "./tabs.js";

// The main file comes first. A long path is cut at its start, so that the file's name stays visible.
export function showFileTabs(list, { files, main }, selected) {
  const paths = [main, ...[...files.keys()].filter((path) => path !== main).sort()];
  const tab = (path) => element(
    "button",
    { type: "button", role: "tab", value: path, title: path, "aria-controls": "editor" },
    element("span", { className: "play-path" }, element("bdi", {}, path)),
    path === main && files.size > 1 ? element("small", {}, "main") : "",
  );
  list.replaceChildren(...paths.map(tab));
  markSelected(list, selected);
  // `scrollIntoView` would also scroll the page.
  const { offsetLeft, offsetWidth } = list.children[paths.indexOf(selected)];
  list.scrollLeft = offsetLeft - (list.clientWidth - offsetWidth) / 2;
}
