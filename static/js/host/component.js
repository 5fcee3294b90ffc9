// Links the core modules of a component, as far as runtime images use the component model.
//
// A component is a list of steps: make a core instance, take an export, wrap a function. Types are skipped:
// host functions say themselves what they take and give (border.js).
import { lift, lower } from "./abi.js";
import { Reader, ofAnotherMake, sections } from "./bytes.js";

const CORE = { 0: "func", 1: "table", 2: "memory", 3: "global", 0x10: "type", 0x11: "module", 0x12: "instance" };
const OUTER = { 1: "function", 2: "value", 3: "kind", 4: "component", 5: "part" };
const OPTIONS = { 3: "memory", 4: "realloc", 5: "after" };
const SKIPPED = [0, 3, 4, 7]; // sections: names, types, and what only the build called

function sortOf(from) {
  const sort = from.byte();
  return sort ? OUTER[sort] : CORE[from.byte()];
}

function outerName(from) {
  const [form, name] = [from.byte(), from.name()];
  if (form > 1) from.list(() => [from.byte(), from.name()]); // what it was called before
  return name;
}

// The sort of an import, whose type is skipped; a new resource has none.
function described(from) {
  const sort = sortOf(from);
  if (!(sort === "kind" && from.byte() === 1)) from.number();
  return sort;
}

function instance(from, made) {
  if (from.byte() === 0) {
    const module = from.number();
    const given = from.list(() => [from.name(), from.byte(), from.number()]);
    return made.instance.push(made.start(module, Object.fromEntries(given.map(([name, , place]) => [name, made.instance[place]]))));
  }
  const exports = from.list(() => [from.name(), CORE[from.byte()], from.number()]);
  return made.instance.push(Object.fromEntries(exports.map(([name, sort, place]) => [name, made[sort][place]])));
}

function alias(from, made) {
  const [sort, target, place] = [sortOf(from), from.byte(), from.number()];
  const name = target === 2 ? from.number() : from.name();
  return made[sort].push(target === 1 ? made.instance[place][name] : `${made.part[place]}#${name}`);
}

function imported(from, made) {
  const [name, sort] = [outerName(from), described(from)];
  return made[sort].push(name);
}

function exported(from, made) {
  const [name, sort, place] = [outerName(from), sortOf(from), from.number()];
  if (from.byte()) described(from);
  return made[sort].push((made.exports[name] = made[sort][place]));
}

function wrapped(from, made) {
  const way = from.byte();
  if (way > 4) throw ofAnotherMake(`function ${way}`);
  from.number();
  if (way > 1) return made.func.push(() => { throw new WebAssembly.RuntimeError("there are no handles"); });
  const place = from.number(), options = {};
  from.list(() => {
    const option = from.byte();
    if (OPTIONS[option]) options[OPTIONS[option]] = from.number();
    else if (option) throw ofAnotherMake(`option ${option}`);
  });
  const own = { memory: made.memory[options.memory], realloc: made.func[options.realloc], after: made.func[options.after] };
  if (way === 1) return made.func.push(lower(made.function[place], made.given, own));
  from.number(); // its type
  return made.function.push(lift(made.func[place], own));
}

// What was called once, while the image was built.
function part(from, made) {
  if (from.byte()) throw ofAnotherMake("its parts");
  from.number();
  from.list(() => [from.name(), sortOf(from), from.number()]);
  return made.part.push(null);
}

const STEPS = { 2: instance, 5: part, 6: alias, 8: wrapped, 10: imported, 11: exported };

// The exports of a new instance. `linking` is the component without its modules, `given` are the host
// functions by name, `start(number, imports)` makes an instance of a module.
export function instantiate(linking, given, start) {
  const made = { exports: {}, given, start };
  for (const sort of [...Object.values(CORE), ...Object.values(OUTER)]) made[sort] = [];
  for (const [id, content] of sections(linking)) {
    const from = new Reader(content);
    if (STEPS[id]) from.list(() => STEPS[id](from, made));
    else if (!SKIPPED.includes(id)) throw ofAnotherMake(`section ${id}`);
  }
  return made.exports;
}
