// Runs the main program of a runtime image, which is the sandboxed code that plays a job's matches. Also
// provides the host functions through which that program starts further sandboxed guests for the teams. The
// Python counterpart is pymw_bridge/interpreter/nested/wasm.py.
//
// A `slot` describes one run:
// - images: the available runtime images. The first one contains the program.
// - files: the input files, as bytes by name.
// - progress(fraction): called when the program reports progress.
// - saved(text): called when the program saves a checkpoint.
// - calling(fuel): called with the fuel (instruction) budget before each call to a guest.
import { andThen } from "./abi.js";
import { isLatin, latin, unlatin } from "./bytes.js";
import { HOST_CALL, MEMORY, RANDOM_BYTE, RANDOM_LIMIT, TEXT_BYTE, TEXT_LIMIT, WASMTIME } from "./constants.js";
import { Guest, MAX_FUEL } from "./guest.js";
import { exhaustedResource } from "./traps.js";

const MAX_GUESTS = 16, MAX_SEED_LENGTH = 1000;
// Limits for the main program. Its memory is large enough for any string that a guest can produce.
const PROGRAM_LIMITS = { memory: 4 * MEMORY, hostCall: HOST_CALL, randomByte: RANDOM_BYTE, textByte: TEXT_BYTE, randomLimit: RANDOM_LIMIT, textLimit: TEXT_LIMIT };

class Program extends Guest {
  now() {
    return BigInt(Math.round(performance.now() * 1000)) * 1000n;
  }
}

function parseLimits(text) {
  const [version, ...numbers] = text.split(" "), names = Object.keys(PROGRAM_LIMITS);
  if (numbers.length !== names.length || !numbers.every((each) => /^\d{1,10}$/.test(each))) throw new Error("its terms cannot be read");
  if (version !== WASMTIME) throw new Error(`it needs fuel table ${version.slice(0, 20)}, but this page has ${WASMTIME}`);
  return Object.fromEntries(names.map((name, index) => [name, Number(numbers[index])]));
}

// Return the main program's host functions by name, in the format that `lower` in abi.js expects. If the
// device runs out of memory or stack, the name of that resource is stored in `slot.exhausted`.
export function programImports(slot) {
  const guests = Array(MAX_GUESTS).fill(null);
  const findImage = (sha256) => slot.images.find((image) => image.sha256 === sha256);

  function getGuest(number) {
    if (!guests[number]) throw new Error("there is no such guest");
    return guests[number];
  }

  function open(sha256, seed, limits) {
    const index = guests.indexOf(null);
    if (index < 0) return "no there are too many already";
    if (seed.length > MAX_SEED_LENGTH || !isLatin(seed)) return "no its seed is too long";
    if (!findImage(sha256)) return "no there is no such image";
    try {
      guests[index] = new Guest(findImage(sha256), unlatin(seed), parseLimits(limits));
      return `ok ${index}`;
    } catch (error) {
      slot.exhausted ||= exhaustedResource(error);
      return `no ${error.message}`;
    }
  }

  function call(number, fuel, request) {
    const guest = getGuest(number);
    if (!guest.entryPoint) throw new Error("this guest has ended");
    slot.calling?.(fuel);
    return andThen(guest.call(fuel, request), ({ reply, trap, left, cause, message, exhausted }) => {
      const streams = `+${guest.outputs.map(({ size }, index) => (size ? index + 1 : "")).join("")}`;
      slot.exhausted ||= exhausted;
      return reply === undefined ? `ended ${left} ${streams} ${cause} ${message}\n${trap}` : `ok ${guest.used} ${streams}\n${reply}`;
    });
  }

  function readOutput(number, stream) {
    const output = getGuest(number).outputs[stream - 1];
    if (!output) throw new Error("there is no such stream");
    return `${output.size}\n${output.text}`;
  }

  return {
    "guest-open": [["text", "text", "text"], "text", open],
    "guest-call": [["u32", "u64", "text"], "text", call, true],
    "guest-printed": [["u32", "u32"], "text", readOutput],
    "guest-close": [["u32"], "", (number) => { getGuest(number); guests[number] = null; }],
    "image-label": [["text"], "text", (sha256) => findImage(sha256)?.label ?? ""],
    "file-read": [["text"], "text", (name) => (Object.hasOwn(slot.files, name) ? `ok\n${latin(slot.files[name])}` : "no")],
    "job-progress": [["f64"], "", (fraction) => slot.progress?.(fraction)],
    "checkpoint-save": [["text"], "", (text) => slot.saved?.(text)],
    // Always empty, because a browser never resumes a job. An interrupted job goes to another computer.
    "checkpoint-load": [[], "text", () => ""],
  };
}

// Run the program with `request`, and return its reply as { word, rest }. `word` is the status on the first
// line, and `rest` is the remaining text.
//
// If there is no valid reply, return { trouble, words }, which are an error kind and an error message.
export async function runProgram(slot, request) {
  const program = new Program(slot.images[0], unlatin("program"), PROGRAM_LIMITS, programImports(slot));
  const { reply, trap, message, exhausted } = await program.call(MAX_FUEL, request);
  if (slot.exhausted || exhausted) return { trouble: slot.exhausted || exhausted };
  if (reply === undefined) return { trouble: "broken", words: message || trap.split("\n").at(-1) };
  const end = reply.indexOf("\n");
  return { word: reply.slice(0, end), rest: reply.slice(end + 1) };
}
