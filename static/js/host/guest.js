// Sandboxed guests. A guest is one instance of a runtime image (CPython and the game engine, compiled to
// WebAssembly) with its own memory. Each call passes a request string and a fuel budget, which limits the
// number of instructions.
import { andThen } from "./abi.js";
import { instantiate } from "./component.js";
import { BIRTH_FUEL, KEPT, TICK } from "./constants.js";
import { RequestRefused, guestImports } from "./imports.js";
import { linkStacks } from "./rewrite/stacks.js";
import { exhaustedResource, trapText } from "./traps.js";

const PAGE_SIZE = 65536;
export const MAX_FUEL = 1n << 62n;

// The output of one call on one stream. Only the total size, the beginning and the end are kept.
class CapturedOutput {
  size = 0;
  head = "";
  tail = "";

  add(text) {
    const space = KEPT - this.head.length;
    this.size += text.length;
    this.head += text.slice(0, space);
    this.tail += text.slice(space);
    if (this.tail.length > 2 * KEPT) this.tail = this.tail.slice(-KEPT);
  }

  get text() {
    return this.head + this.tail.slice(-KEPT);
  }
}

export class Guest {
  used = 0n; // Total fuel used by all completed calls.
  budget = BIRTH_FUEL; // Fuel budget of the current call.
  outputs = [];

  // `limits` contains the memory limit, and the fuel costs and size limits of host calls (the fields of the
  // Python class `Metering`). `extraImports` contains additional host functions.
  constructor(image, seed, limits, extraImports = {}) {
    const maximum = Math.floor(limits.memory / PAGE_SIZE);
    this.fuel = new WebAssembly.Global({ value: "i64", mutable: true }, BIRTH_FUEL);
    this.pages = new WebAssembly.Global({ value: "i32", mutable: true }, maximum);
    const host = { fuel: this.fuel, pages: this.pages, memory: new WebAssembly.Memory({ initial: image.pages, maximum }) };
    const start = (number, imports) => {
      const { exports } = new WebAssembly.Instance(image.modules[number], { ...imports, host });
      linkStacks(exports, imports);
      return exports;
    };
    this.entryPoint = instantiate(image.linking, { ...guestImports(this, seed, limits), ...extraImports }, start).call;
  }

  // Send a request to the guest and return { reply }, or a promise of that object.
  //
  // If the call fails, the result is { trap, left, cause, message, exhausted } and the guest cannot be used
  // again.
  call(fuel, request) {
    this.outputs = [new CapturedOutput(), new CapturedOutput(), new CapturedOutput()];
    this.fuel.value = this.budget = fuel < MAX_FUEL ? fuel : MAX_FUEL;
    const onReply = (reply) => {
      this.used += this.budget - this.left;
      return { reply };
    };
    try {
      return andThen(this.entryPoint(request), onReply, (error) => this.terminate(error));
    } catch (error) {
      return this.terminate(error);
    }
  }

  // Shut the guest down and return a description of `error`. The guest is at fault only if it trapped or made
  // a request that is not allowed.
  terminate(error) {
    this.entryPoint = null;
    const exhausted = this.pages.value ? exhaustedResource(error) : "memory";
    const isTrap = error instanceof WebAssembly.RuntimeError && !exhausted;
    const cause = isTrap ? "none" : error instanceof RequestRefused ? "refused" : "failed";
    const message = exhausted ? `this device has too little ${exhausted}` : String(error.message ?? error).split("\n")[0] || "no reason";
    return { trap: isTrap ? trapText(error) : "", left: this.left, cause, message: isTrap ? "" : message, exhausted };
  }

  get left() {
    const { value } = this.fuel;
    return value > 0n ? value : 0n;
  }

  charge(fuel) {
    const left = this.left - fuel;
    this.fuel.value = left > 0n ? left : 0n;
  }

  // Return the guest's virtual clock in nanoseconds. The clock is derived from the fuel (instruction count)
  // that the guest has used since its creation.
  now() {
    return (this.used + this.budget - this.left) / TICK;
  }
}
