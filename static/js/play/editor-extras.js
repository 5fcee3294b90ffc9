// The editor's features that are loaded on first use: completion, help, search and closing brackets.
import { closeBrackets, closeBracketsKeymap } from "../../vendor/codemirror-extras.js";
import * as cm from "../../vendor/codemirror.js";
import { loadApi } from "./agent-api.js";
import { completion } from "./editor-completion.js";
import { help } from "./editor-help.js";
import { search } from "./editor-search.js";
import { loadLibrary } from "./library.js";
import { byId } from "./page.js";

export { openSearchPanel } from "../../vendor/codemirror-extras.js";

loadApi();
loadLibrary().catch(() => {}); // Without its files, completion still offers the library's modules.

export const extensions = [
  completion, help, search, closeBrackets(), cm.Prec.high(cm.keymap.of(closeBracketsKeymap)),
  cm.tooltips({ parent: byId("main") }), // The editor's frame would clip them.
];
