// Links the core modules of a WebAssembly component. Only the parts of the component model that the runtime
// images (WebAssembly builds of CPython and the game engine) use are supported.
//
// A component is a list of steps, such as creating a core instance, aliasing an export or wrapping a
// function. Type definitions are skipped, because host functions declare their own signatures (see abi.js).
import { lift, lower } from "./abi.js";
import { Reader, unsupportedImage, sections } from "./bytes.js";

const CORE_SORTS = { 0: "func", 1: "table", 2: "memory", 3: "global", 0x10: "type", 0x11: "module", 0x12: "instance" };
const COMPONENT_SORTS = { 1: "function", 2: "value", 3: "kind", 4: "component", 5: "part" };
const OPTIONS = { 3: "memory", 4: "realloc", 5: "after" };
// IDs of the sections that linking does not need: names, types, and nested components that ran only while the
// runtime image was built.
const SKIPPED_SECTIONS = [0, 3, 4, 7];

function readSort(reader) {
  const sort = reader.byte();
  return sort ? COMPONENT_SORTS[sort] : CORE_SORTS[reader.byte()];
}

function readExternName(reader) {
  const [form, name] = [reader.byte(), reader.name()];
  if (form > 1) reader.list(() => [reader.byte(), reader.name()]); // Skip the earlier names.
  return name;
}

// Read the descriptor of an import or export, and return its sort (function, instance and so on). The type
// index is skipped. A new resource has no type index.
function readDescriptor(reader) {
  const sort = readSort(reader);
  if (!(sort === "kind" && reader.byte() === 1)) reader.number();
  return sort;
}

function readCoreInstance(reader, state) {
  if (reader.byte() === 0) {
    const module = reader.number();
    const args = reader.list(() => [reader.name(), reader.byte(), reader.number()]);
    return state.instance.push(state.start(module, Object.fromEntries(args.map(([name, , index]) => [name, state.instance[index]]))));
  }
  const exports = reader.list(() => [reader.name(), CORE_SORTS[reader.byte()], reader.number()]);
  return state.instance.push(Object.fromEntries(exports.map(([name, sort, index]) => [name, state[sort][index]])));
}

function readAlias(reader, state) {
  const [sort, target, index] = [readSort(reader), reader.byte(), reader.number()];
  const name = target === 2 ? reader.number() : reader.name();
  return state[sort].push(target === 1 ? state.instance[index][name] : `${state.part[index]}#${name}`);
}

function readImport(reader, state) {
  const [name, sort] = [readExternName(reader), readDescriptor(reader)];
  return state[sort].push(name);
}

function readExport(reader, state) {
  const [name, sort, index] = [readExternName(reader), readSort(reader), reader.number()];
  if (reader.byte()) readDescriptor(reader);
  return state[sort].push((state.exports[name] = state[sort][index]));
}

function readCanonical(reader, state) {
  const opcode = reader.byte();
  if (opcode > 4) throw unsupportedImage(`function ${opcode}`);
  reader.number();
  if (opcode > 1) return state.func.push(() => { throw new WebAssembly.RuntimeError("there are no handles"); });
  const index = reader.number(), options = {};
  reader.list(() => {
    const option = reader.byte();
    if (OPTIONS[option]) options[OPTIONS[option]] = reader.number();
    else if (option) throw unsupportedImage(`option ${option}`);
  });
  const resolved = { memory: state.memory[options.memory], realloc: state.func[options.realloc], after: state.func[options.after] };
  if (opcode === 1) return state.func.push(lower(state.function[index], state.hostFunctions, resolved));
  reader.number(); // Skip the function's type index.
  return state.function.push(lift(state.func[index], resolved));
}

// Skip an instance of a nested component, which was only called once, during the image build.
function skipNestedInstance(reader, state) {
  if (reader.byte()) throw unsupportedImage("its parts");
  reader.number();
  reader.list(() => [reader.name(), readSort(reader), reader.number()]);
  return state.part.push(null);
}

const SECTION_READERS = { 2: readCoreInstance, 5: skipNestedInstance, 6: readAlias, 8: readCanonical, 10: readImport, 11: readExport };

// Instantiate a component and return its exports.
//
// `linking` is the component's binary without its core modules. `hostFunctions` maps import names to host
// functions. `start(index, imports)` must instantiate the core module with that index and return its exports.
export function instantiate(linking, hostFunctions, start) {
  const state = { exports: {}, hostFunctions, start };
  for (const sort of [...Object.values(CORE_SORTS), ...Object.values(COMPONENT_SORTS)]) state[sort] = [];
  for (const [id, content] of sections(linking)) {
    const reader = new Reader(content);
    if (SECTION_READERS[id]) reader.list(() => SECTION_READERS[id](reader, state));
    else if (!SKIPPED_SECTIONS.includes(id)) throw unsupportedImage(`section ${id}`);
  }
  return state.exports;
}
