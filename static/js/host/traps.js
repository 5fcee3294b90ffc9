// What ends a guest, in the words of wasmtime: from these a program tells whose doing it was
// (pymw_bridge/interpreter/traps.py). Each engine has words of its own.
const NO_FUNCTION = /null function|call to null|null table entry|signature that does not match/;
// How Chromium, Firefox and Safari write the functions of modules in a stack.
const FRAMES = [
  /^ *at (?:(?<module>\S+?\.(?:so|wasm))\.)?(?<name>.*) \(.*wasm-function\[/,
  /^(?<name>.*)@(?<module>[^:]*):wasm-function\[/,
  /^(?:(?<module>\S+?\.(?:so|wasm))\.)?(?<name>.*)@.*:wasm-function\[/,
];

Error.stackTraceLimit = 30;

const frameOf = (line) => FRAMES.map((frame) => frame.exec(line)?.groups).find(Boolean);

export function trapText(error) {
  const frames = String(error.stack).split("\n").map(frameOf).filter(Boolean);
  const last = NO_FUNCTION.test(error.message) ? "wasm trap: uninitialized element" : error.message;
  return [...frames.map(({ module = "", name }, place) => `${place}: ${module}!${name}`), last].join("\n");
}

// What this device lacks, as one of troubles.js, if that is what an error means; else "".
export function lacking(error) {
  const words = String(error?.message ?? error);
  if (/call stack|too much recursion|stack overflow/i.test(words)) return "stack";
  return /out of memory|allocat|failed to reserve/i.test(words) ? "memory" : "";
}
