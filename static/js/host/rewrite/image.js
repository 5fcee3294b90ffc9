// Converts a runtime image into a form that browsers can compile: the rewritten core modules, and the rest of
// the component, which describes how to link them.
import { latin, unsupportedImage, sections, withSections } from "../bytes.js";
import { rewritten } from "./module.js";
import { hasStacks } from "../features.js";

const COMPONENT_HEADER = "0,97,115,109,13,0,1,0";
const MODULE_SECTION = 1;

export function unpackImage(bytes, sha256) {
  if (bytes.subarray(0, 8).join() !== COMPONENT_HEADER) throw unsupportedImage("it is no component");
  const all = sections(bytes);
  const modules = all.filter(([id]) => id === MODULE_SECTION).map(([, module]) => rewritten(module, { stacks: hasStacks }));
  return {
    sha256,
    label: /\npymw-label([ -~]+)$/.exec(latin(bytes.subarray(-200)))?.[1] ?? "",
    pages: Math.max(...modules.map(({ pages }) => pages)),
    modules: modules.map(({ file }) => file),
    linking: withSections(bytes, all.filter(([id]) => id !== MODULE_SECTION)),
  };
}
