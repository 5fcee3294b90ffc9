// Guests: instances of an image, each with a memory of its own, called with text and fuel.
import { then } from "./abi.js";
import { instantiate } from "./component.js";
import { BIRTH_FUEL, KEPT, TICK } from "./constants.js";
import { Refused, guestImports } from "./imports.js";
import { giveStacks } from "./rewrite/stacks.js";
import { lacking, trapText } from "./traps.js";

const PAGE = 65536;
export const MOST_FUEL = 1n << 62n;

// What a call wrote to a stream: how much, and both of its ends.
class Printed {
  size = 0;
  head = "";
  tail = "";

  add(text) {
    const room = KEPT - this.head.length;
    this.size += text.length;
    this.head += text.slice(0, room);
    this.tail += text.slice(room);
    if (this.tail.length > 2 * KEPT) this.tail = this.tail.slice(-KEPT);
  }

  get text() {
    return this.head + this.tail.slice(-KEPT);
  }
}

export class Guest {
  used = 0n; // fuel of all calls that came back
  budget = BIRTH_FUEL; // of the running one
  printed = [];

  // `terms`: its memory, and the fields of Metering. `more`: further host functions.
  constructor(image, seed, terms, more = {}) {
    const maximum = Math.floor(terms.memory / PAGE);
    this.fuel = new WebAssembly.Global({ value: "i64", mutable: true }, BIRTH_FUEL);
    this.pages = new WebAssembly.Global({ value: "i32", mutable: true }, maximum);
    const host = { fuel: this.fuel, pages: this.pages, memory: new WebAssembly.Memory({ initial: image.pages, maximum }) };
    const start = (number, imports) => {
      const { exports } = new WebAssembly.Instance(image.modules[number], { ...imports, host });
      giveStacks(exports, imports);
      return exports;
    };
    this.enter = instantiate(image.linking, { ...guestImports(this, seed, terms), ...more }, start).call;
  }

  // { reply } or, of a guest that is dead then, { trap, left, cause, words, lacks }; or a promise of it.
  call(fuel, request) {
    this.printed = [new Printed(), new Printed(), new Printed()];
    this.fuel.value = this.budget = fuel < MOST_FUEL ? fuel : MOST_FUEL;
    const replied = (reply) => {
      this.used += this.budget - this.left;
      return { reply };
    };
    try {
      return then(this.enter(request), replied, (error) => this.ended(error));
    } catch (error) {
      return this.ended(error);
    }
  }

  // Only a trap and what was refused are the guest's doing.
  ended(error) {
    this.enter = null;
    const lacks = this.pages.value ? lacking(error) : "memory";
    const isTrap = error instanceof WebAssembly.RuntimeError && !lacks;
    const cause = isTrap ? "none" : error instanceof Refused ? "refused" : "failed";
    const words = lacks ? `this device has too little ${lacks}` : String(error.message ?? error).split("\n")[0] || "no reason";
    return { trap: isTrap ? trapText(error) : "", left: this.left, cause, words: isTrap ? "" : words, lacks };
  }

  get left() {
    const { value } = this.fuel;
    return value > 0n ? value : 0n;
  }

  charge(fuel) {
    const left = this.left - fuel;
    this.fuel.value = left > 0n ? left : 0n;
  }

  // Nanoseconds since it was born, each a thousand millionth of a reference second.
  now() {
    return (this.used + this.budget - this.left) / TICK;
  }
}
