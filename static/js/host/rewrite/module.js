// Rewrites a core module so that it does itself what wasmtime does from outside.
//
// It imports from "host" the globals `fuel` (what is left) and `pages` (the most memory; see counting.js)
// and, where it made one, its `memory`. Functions keep their numbers, so traps name the right ones.
import { Reader, Writer, longer, ofAnotherMake, sections, withSections } from "../bytes.js";
import { counting } from "./fuel.js";
import { I32, I64, next, numberAt, op } from "./instructions.js";
import { withStacks } from "./stacks.js";

const SECTIONS = ["custom", "types", "imports", "functions", "tables", "memories", "globals", "exports", "start", "elements", "code", "data"];
const FUNCTION = 0, TABLE = 1, MEMORY = 2, GLOBAL = 3;
const MUTABLE = 1, EMPTY = Uint8Array.of(0);

const nameOf = (id, content) => (!id && new Reader(content).name() === "name" ? "names" : SECTIONS[id]);

// { file, pages }: the new module as a Blob, and how large its own memory began; 0 if it had none.
export function rewritten(bytes, { stacks = false } = {}) {
  const all = sections(bytes);
  const parts = Object.fromEntries(all.map(([id, content]) => [nameOf(id, content), content]));
  if (!parts.code) return { file: withSections(bytes, all), pages: 0 };
  if (!parts.imports) all.splice(all.findIndex(([id]) => SECTIONS[id] === "functions"), 0, [SECTIONS.indexOf("imports")]);
  const outline = outlineOf(parts);
  const pages = parts.memories ? firstSize(parts.memories) : 0;
  const ours = (name, ...type) => new Writer().name("host").name(name).bytes(...type);
  const more = [ours("fuel", GLOBAL, I64, MUTABLE), ours("pages", GLOBAL, I32, MUTABLE)];
  if (parts.memories) more.push(ours("memory", MEMORY, 0).number(pages));
  const changed = { functions: parts.functions, names: parts.names, imports: longer(parts.imports ?? EMPTY, ...more), memories: EMPTY };
  for (const name of Object.keys(ITEM)) if (parts[name]) changed[name] = eachItem(parts[name], ITEM[name], outline);
  if (stacks && !parts.memories) withStacks(changed, outline); // what makes the memory only passes calls on
  return { file: withSections(bytes, all.map(([id, content]) => [id, changed[nameOf(id, content)] ?? content])), pages };
}

function listed(section, read) {
  const from = new Reader(section ?? EMPTY);
  return from.list(() => read(from));
}

function firstSize(memories) {
  const from = new Reader(memories);
  if (from.number() !== 1 || from.byte() > 1) throw ofAnotherMake("its memory");
  return from.number();
}

function outlineOf(parts) {
  const kinds = listed(parts.imports, kindOfImport);
  const imported = (kind) => kinds.filter((each) => each === kind).length;
  const fuel = imported(GLOBAL);
  return {
    parameters: listed(parts.types, parametersOf), // by type
    types: listed(parts.functions, (from) => from.number()), // by function of its own
    firstFunction: imported(FUNCTION),
    globals: { fuel, pages: fuel + 1, first: fuel + 2, moved: (index) => (index < fuel ? index : index + 2) },
    body: new Writer(), // room for one function after the other
  };
}

function parametersOf(from) {
  if (from.byte() !== 0x60) throw ofAnotherMake("its types");
  const [taken] = [from.sized(), from.sized()];
  return taken.length;
}

function kindOfImport(from) {
  const [, , kind] = [from.sized(), from.sized(), from.byte()];
  if (kind > GLOBAL) throw ofAnotherMake("its imports");
  if (kind === TABLE || kind === GLOBAL) from.byte(); // a type
  if ((kind === TABLE || kind === MEMORY) && from.byte() & 1) from.number(); // two limits
  from.number();
  return kind;
}

function eachItem(section, copy, outline) {
  const from = new Reader(section);
  const out = new Writer(section.length * 2).number(numberAt(section, 0));
  from.list((place) => { copy(from, out, outline, place); });
  return out.done();
}

// How an item is copied, of the sections that may name globals.
const ITEM = {
  globals(from, out, outline) {
    constant(from, out.bytes(from.byte(), from.byte()), outline);
  },
  exports(from, out, { globals }) {
    const [name, kind, index] = [from.sized(), from.byte(), from.number()];
    out.sized(name).with(kind, kind === GLOBAL ? globals.moved(index) : index);
  },
  elements(from, out, outline) {
    const kind = destination(from, out, outline);
    if (kind & 3) out.byte(from.byte());
    out.number(numberAt(from.bytes, from.at));
    from.list(() => (kind & 4 ? constant(from, out, outline) : out.number(from.number())));
  },
  data(from, out, outline) {
    destination(from, out, outline);
    out.sized(from.sized());
  },
  code(from, out, { body, parameters, types, globals }, place) {
    body.at = 0;
    counting(body, from.sized(), parameters[types[place]], globals);
    out.sized(body.done());
  },
};

// Where a segment of elements or data goes, if anywhere; returns its kind.
function destination(from, out, outline) {
  const kind = from.byte();
  out.byte(kind);
  if ((kind & 3) === 2) out.number(from.number());
  if (!(kind & 1)) constant(from, out, outline);
  return kind;
}

function constant(from, out, { globals }) {
  for (let code = op.nop; code !== op.end;) {
    const { bytes, at } = from;
    [code, from.at] = [bytes[at], next(bytes, at)];
    if (code === op.globalGet) out.with(code, globals.moved(numberAt(bytes, at + 1)));
    else out.copy(bytes, at, from.at);
  }
}
