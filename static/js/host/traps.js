// Translates WebAssembly trap messages into wasmtime's wording, because each browser words them differently.
// The Python code that runs the match reads this text to decide whether the team caused the trap (see
// pymw_bridge/interpreter/traps.py).
const NO_FUNCTION = /null function|call to null|null table entry|signature that does not match/;
// Patterns for WebAssembly frames in the stack traces of Chromium, Firefox and Safari.
const FRAME_PATTERNS = [
  /^ *at (?:(?<module>\S+?\.(?:so|wasm))\.)?(?<name>.*) \(.*wasm-function\[/,
  /^(?<name>.*)@(?<module>[^:]*):wasm-function\[/,
  /^(?:(?<module>\S+?\.(?:so|wasm))\.)?(?<name>.*)@.*:wasm-function\[/,
];

Error.stackTraceLimit = 30;

const parseFrame = (line) => FRAME_PATTERNS.map((frame) => frame.exec(line)?.groups).find(Boolean);

export function trapText(error) {
  const frames = String(error.stack).split("\n").map(parseFrame).filter(Boolean);
  const last = NO_FUNCTION.test(error.message) ? "wasm trap: uninitialized element" : error.message;
  return [...frames.map(({ module = "", name }, index) => `${index}: ${module}!${name}`), last].join("\n");
}

// Return "stack" or "memory" if the error means that the device ran out of that resource, and otherwise "".
// Both names are error kinds in errors.js.
export function exhaustedResource(error) {
  const message = String(error?.message ?? error);
  if (/call stack|too much recursion|stack overflow/i.test(message)) return "stack";
  return /out of memory|allocat|failed to reserve/i.test(message) ? "memory" : "";
}
