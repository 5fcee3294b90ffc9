// Rewrites a function so that it counts fuel exactly as wasmtime does, and produces only the canonical NaN.
//
// Entering a function costs 1, and so does every instruction that is not in FREE. Instructions in BY_LENGTH
// cost 1 more for each byte or element. That cost is charged before the instruction runs, except that growing
// is charged afterwards and only if it succeeds.
//
// The remaining fuel is checked on entry, at the start of each loop iteration and at the BY_LENGTH
// instructions. The function traps if the remaining fuel is 0 or less.
import { Reader } from "../bytes.js";
import { F32, F64, I32, I64, NOTHING, instructionEnd, numberAt, op } from "./instructions.js";

const opcodeTable = (names) => Uint8Array.from({ length: 256 }, (_, code) => names.some((name) => op[name] === code));
const FREE = opcodeTable(["unreachable", "nop", "block", "loop", "else", "end", "return", "drop"]);
const CONTROL_FLOW = opcodeTable(["unreachable", "block", "loop", "if", "else", "end", "br", "brIf", "brTable", "return", "call", "callIndirect", "returnCall", "returnCallIndirect"]);
const TABLE_GROW = 15;
// Opcodes after the `op.more` prefix: init, copy, grow and fill.
const BY_LENGTH = new Set([8, 10, 11, 12, 14, TABLE_GROW, 17]);
const MAX_SHORT_LENGTH = 128; // A constant length up to this limit is added to the instruction's fixed cost.
const MINUS_ONE = 0x7f;
// The result type of each opcode that can produce a NaN whose bits differ between machines.
const FLOAT = new Uint8Array(256).fill(F32, 0x8d, 0x98).fill(F64, 0x9b, 0xa6).fill(F32, 0xb6, 0xb7).fill(F64, 0xbb, 0xbc);
const NAN = { [F32]: [op.f32Const, 0, 0, 0xc0, 0x7f], [F64]: [op.f64Const, 0, 0, 0, 0, 0, 0, 0xf8, 0x7f] };
// The locals that may be added to a function, with their types.
const LOCALS = { left: I64, length: I32, grown: I32, [F32]: F32, [F64]: F64 };
const MAX_ADDED_LOCALS = Object.keys(LOCALS).length;

// Write the function body `source` to `out`, with fuel metering added. `parameters` is the function's number
// of parameters, and `globals` contains the indices of the globals (see module.js).
export const addMetering = (out, source, parameters, globals) => new BodyRewriter(out, source, parameters, globals).write();

// Rewriter for one function body. The remaining fuel is kept in a local, which is almost free, and is copied
// to the fuel global whenever other code could read it.
class BodyRewriter {
  constructor(out, source, parameters, globals) {
    this.out = out;
    this.source = source;
    this.globals = globals;
    this.localCount = parameters; // Number of locals, including the parameters.
    this.addedLocals = {};
    this.frames = []; // The blocks, loops and ifs that enclose the current instruction.
    this.reachable = true; // True if the current instruction is reachable.
    this.pending = 0; // Fuel cost that has not yet been subtracted from the counter.
    this.start = this.declare();
    this.left = this.local("left");
  }

  // Copy the function's local declarations, and reserve an empty group for each local that may be added.
  // Return the offset of the first instruction.
  declare() {
    const reader = new Reader(this.source);
    const groups = reader.list(() => [reader.number(), reader.byte()]);
    this.out.number(groups.length + MAX_ADDED_LOCALS);
    for (const [count, type] of groups) {
      this.out.number(count).byte(type);
      this.localCount += count;
    }
    this.slot = this.out.at;
    for (let group = 0; group < MAX_ADDED_LOCALS; group++) this.out.byte(0).byte(I32);
    return reader.at;
  }

  // Return the index of an added local. The local is declared on first use, so that it takes up stack space
  // only in functions that need it.
  local(name) {
    if (!(name in this.addedLocals)) {
      this.out.buffer.set([1, LOCALS[name]], this.slot);
      this.slot += 2;
      this.addedLocals[name] = this.localCount++;
    }
    return this.addedLocals[name];
  }

  write() {
    const { source, out, globals } = this;
    out.bytes(op.block, NOTHING); // Code that runs out of fuel branches out of this block to the trap.
    out.with(op.globalGet, globals.fuel).bytes(op.i64Const, 1, op.i64Sub).with(op.localTee, this.left);
    this.checkFuel();
    for (let offset = this.start, last = offset; offset < source.length - 1;) {
      const end = instructionEnd(source, offset);
      this.instruction(source[offset], offset, end, last);
      last = offset;
      offset = end;
    }
    if (this.reachable) this.save();
    out.bytes(op.return, op.end).with(op.localGet, this.left).with(op.globalSet, globals.fuel).bytes(op.unreachable, op.end);
  }

  instruction(code, offset, end, last) {
    const { source, out } = this;
    if (this.reachable && !FREE[code]) this.pending++;
    if (CONTROL_FLOW[code]) this.control(code, offset, end);
    else if (code === op.globalGet || code === op.globalSet) out.with(code, this.globals.moved(numberAt(source, offset + 1)));
    else if (this.reachable && (code === op.memoryGrow || (code === op.more && BY_LENGTH.has(source[offset + 1])))) this.meterByLength(offset, end, last);
    else out.copy(source, offset, end);
    if (FLOAT[code]) this.canonicaliseNaN(FLOAT[code]);
  }

  // Rewrite a control instruction. A frame is `joined` if its end can be reached in some way other than by
  // falling through from its last instruction.
  control(code, offset, end) {
    if (code === op.br || code === op.brIf || code === op.brTable) return this.branch(code, offset, end);
    const { frames, out } = this;
    const isCall = code === op.call || code === op.callIndirect;
    if (code === op.block || code === op.loop || code === op.if) {
      if (this.reachable && code !== op.block) this.flush();
      frames.push({ isLoop: code === op.loop, entered: this.reachable, joined: code === op.if && this.reachable, left: false });
    } else if (code === op.else) {
      const frame = frames.at(-1);
      if (this.reachable) this.flush();
      frame.joined = this.reachable || frame.left;
      this.reachable = frame.entered;
    } else if (code === op.end) {
      const { joined } = frames.pop();
      if (this.reachable && joined) this.flush();
      this.reachable ||= joined;
    } else if (this.reachable) {
      this.save();
      this.reachable = isCall;
    }
    out.copy(this.source, offset, end);
    if (this.reachable && isCall) out.with(op.globalGet, this.globals.fuel).with(op.localSet, this.left);
    if (this.reachable && code === op.loop) {
      out.with(op.localGet, this.left);
      this.checkFuel();
    }
  }

  // Rewrite a branch. A branch out of the function must also leave the block that was added around the body.
  branch(code, offset, end) {
    const { frames, out } = this;
    const reader = new Reader(this.source, offset + 1), depths = [];
    if (code === op.brTable) reader.number();
    while (reader.at < end) depths.push(reader.number());
    if (this.reachable) {
      this.flush();
      if (depths.includes(frames.length)) this.save();
      for (const depth of depths) {
        const frame = frames.at(-1 - depth);
        if (frame && !frame.isLoop) frame.joined = frame.left = true;
      }
      this.reachable = code === op.brIf;
    }
    out.byte(code);
    if (code === op.brTable) out.number(depths.length - 1);
    for (const depth of depths) out.number(depth === frames.length ? depth + 1 : depth);
  }

  meterByLength(offset, end, last) {
    const { source, out } = this;
    const isNonNegativeConstant = source[last] === op.i32Const && !(source[offset - 1] & 64);
    const isShort = isNonNegativeConstant && numberAt(source, last + 1) <= MAX_SHORT_LENGTH;
    const grows = source[offset] === op.memoryGrow || source[offset + 1] === TABLE_GROW;
    if (isShort) this.pending += numberAt(source, last + 1);
    else this.flush();
    if (grows || !isShort) out.with(op.localTee, this.local("length"));
    if (!grows && !isShort) this.charge(0);
    out.copy(source, offset, end);
    if (!grows) return;
    out.with(op.localTee, this.local("grown")).bytes(op.i32Const, MINUS_ONE, op.i32Ne, op.if, NOTHING);
    if (!isShort) this.charge(1);
    if (source[offset] === op.memoryGrow) this.trapIfRefused();
    out.byte(op.end).with(op.localGet, this.local("grown"));
  }

  // Emit the handler for a failed `memory.grow`. If the request was within the guest's limit, then the device
  // refused it, which the guest must never observe. In that case the handler sets `pages` to 0 and traps.
  trapIfRefused() {
    const { out, globals } = this;
    out.byte(op.else).with(op.localGet, this.local("length")).with(op.globalGet, globals.pages);
    out.bytes(op.memorySize, 0, op.i32Sub, op.i32LeU, op.if, NOTHING);
    out.bytes(op.i32Const, 0).with(op.globalSet, globals.pages).bytes(op.unreachable, op.end);
  }

  charge(extraDepth) {
    this.out.with(op.localGet, this.left).with(op.localGet, this.local("length"));
    this.out.bytes(op.i64ExtendI32U, op.i64Sub).with(op.localTee, this.left);
    this.checkFuel(extraDepth);
  }

  // Emit a branch to the trap that is taken if the fuel value on the stack is 0 or less. `extraDepth` is the
  // number of added blocks around the check.
  checkFuel(extraDepth = 0) {
    this.out.with(op.i64Const, 0).byte(op.i64LeS).with(op.brIf, this.frames.length + extraDepth);
  }

  flush() {
    if (this.pending) this.pushRemaining().with(op.localSet, this.left);
  }

  save() {
    this.pushRemaining().with(op.globalSet, this.globals.fuel);
  }

  // Emit code that pushes the remaining fuel minus the pending cost.
  pushRemaining() {
    this.out.with(op.localGet, this.left);
    if (this.pending) this.out.byte(op.i64Const).number(this.pending, 63).byte(op.i64Sub);
    this.pending = 0;
    return this.out;
  }

  canonicaliseNaN(type) {
    const value = this.local(type);
    this.out.with(op.localTee, value).bytes(...NAN[type]).with(op.localGet, value).with(op.localGet, value);
    this.out.bytes(type === F32 ? op.f32Eq : op.f64Eq, op.select);
  }
}
