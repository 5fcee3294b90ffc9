// Runs the program of an image, which opens further guests: pymw_bridge/interpreter/nested/wasm.py.
//
// Its slot has `images` (the first is its own) and `files` (bytes by name), and hears of
// `progress(share)`, of `saved(text)`, and of the fuel that it is `calling(fuel)` a guest with.
import { then } from "./abi.js";
import { isLatin, latin, unlatin } from "./bytes.js";
import { HOST_CALL, MEMORY, RANDOM_BYTE, RANDOM_LIMIT, TEXT_BYTE, TEXT_LIMIT, WASMTIME } from "./constants.js";
import { Guest, MOST_FUEL } from "./guest.js";
import { lacking } from "./traps.js";

const MOST_GUESTS = 16, MOST_SEED = 1000;
// A program has room for any text that a guest can make.
const TERMS = { memory: 4 * MEMORY, hostCall: HOST_CALL, randomByte: RANDOM_BYTE, textByte: TEXT_BYTE, randomLimit: RANDOM_LIMIT, textLimit: TEXT_LIMIT };

class Program extends Guest {
  now() {
    return BigInt(Math.round(performance.now() * 1000)) * 1000n;
  }
}

function readTerms(text) {
  const [version, ...numbers] = text.split(" "), names = Object.keys(TERMS);
  if (numbers.length !== names.length || !numbers.every((each) => /^\d{1,10}$/.test(each))) throw new Error("its terms cannot be read");
  if (version !== WASMTIME) throw new Error(`it needs fuel table ${version.slice(0, 20)}, but this page has ${WASMTIME}`);
  return Object.fromEntries(names.map((name, place) => [name, Number(numbers[place])]));
}

// By name, as `lower` takes them. What the device lacks is noted in the slot.
export function programImports(slot) {
  const guests = Array(MOST_GUESTS).fill(null);
  const named = (sha256) => slot.images.find((image) => image.sha256 === sha256);

  function numbered(number) {
    if (!guests[number]) throw new Error("there is no such guest");
    return guests[number];
  }

  function open(sha256, seed, terms) {
    const place = guests.indexOf(null);
    if (place < 0) return "no there are too many already";
    if (seed.length > MOST_SEED || !isLatin(seed)) return "no its seed is too long";
    if (!named(sha256)) return "no there is no such image";
    try {
      guests[place] = new Guest(named(sha256), unlatin(seed), readTerms(terms));
      return `ok ${place}`;
    } catch (error) {
      slot.lacks ||= lacking(error);
      return `no ${error.message}`;
    }
  }

  function call(number, fuel, request) {
    const guest = numbered(number);
    if (!guest.enter) throw new Error("this guest has ended");
    slot.calling?.(fuel);
    return then(guest.call(fuel, request), ({ reply, trap, left, cause, words, lacks }) => {
      const streams = `+${guest.printed.map(({ size }, place) => (size ? place + 1 : "")).join("")}`;
      slot.lacks ||= lacks;
      return reply === undefined ? `ended ${left} ${streams} ${cause} ${words}\n${trap}` : `ok ${guest.used} ${streams}\n${reply}`;
    });
  }

  function printed(number, stream) {
    const kept = numbered(number).printed[stream - 1];
    if (!kept) throw new Error("there is no such stream");
    return `${kept.size}\n${kept.text}`;
  }

  return {
    "guest-open": [["text", "text", "text"], "text", open],
    "guest-call": [["u32", "u64", "text"], "text", call, true],
    "guest-printed": [["u32", "u32"], "text", printed],
    "guest-close": [["u32"], "", (number) => { numbered(number); guests[number] = null; }],
    "image-label": [["text"], "text", (sha256) => named(sha256)?.label ?? ""],
    "file-read": [["text"], "text", (name) => (Object.hasOwn(slot.files, name) ? `ok\n${latin(slot.files[name])}` : "no")],
    "job-progress": [["f64"], "", (share) => slot.progress?.(share)],
    "checkpoint-save": [["text"], "", (text) => slot.saved?.(text)],
    "checkpoint-load": [[], "text", () => ""], // a job that was stopped goes to another host
  };
}

// What it answers to a request: { word, rest }; or { trouble, words } if there is no answer that counts.
export async function runProgram(slot, request) {
  const program = new Program(slot.images[0], unlatin("program"), TERMS, programImports(slot));
  const { reply, trap, words, lacks } = await program.call(MOST_FUEL, request);
  if (slot.lacks || lacks) return { trouble: slot.lacks || lacks };
  if (reply === undefined) return { trouble: "broken", words: words || trap.split("\n").at(-1) };
  const end = reply.indexOf("\n");
  return { word: reply.slice(0, end), rest: reply.slice(end + 1) };
}
