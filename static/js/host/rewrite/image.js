// Makes of an image what browsers can compile: its core modules, rewritten, and how they are linked.
import { latin, ofAnotherMake, sections, withSections } from "../bytes.js";
import { rewritten } from "./module.js";
import { hasStacks } from "./stacks.js";

const COMPONENT = "0,97,115,109,13,0,1,0";
const MODULE = 1;

export function unpacked(bytes, sha256) {
  if (bytes.subarray(0, 8).join() !== COMPONENT) throw ofAnotherMake("it is no component");
  const all = sections(bytes);
  const modules = all.filter(([id]) => id === MODULE).map(([, module]) => rewritten(module, { stacks: hasStacks }));
  return {
    sha256,
    label: /\npymw-label([ -~]+)$/.exec(latin(bytes.subarray(-200)))?.[1] ?? "",
    pages: Math.max(...modules.map(({ pages }) => pages)),
    modules: modules.map(({ file }) => file),
    linking: withSections(bytes, all.filter(([id]) => id !== MODULE)),
  };
}
