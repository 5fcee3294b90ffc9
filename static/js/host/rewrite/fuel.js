// Makes a function count fuel exactly as wasmtime does, and have one NaN only.
//
// Entering costs 1, and so does each instruction but the FREE ones. Those BY_LENGTH cost 1 more for each
// byte or element: before they are carried out, but growing afterwards and only if it worked. The count
// is looked at on entry, at the head of each loop and with these; at 0 or less the function traps.
import { Reader } from "../bytes.js";
import { F32, F64, I32, I64, NOTHING, next, numberAt, op } from "./instructions.js";

const table = (names) => Uint8Array.from({ length: 256 }, (_, code) => names.some((name) => op[name] === code));
const FREE = table(["unreachable", "nop", "block", "loop", "else", "end", "return", "drop"]);
const ENDS_A_RUN = table(["unreachable", "block", "loop", "if", "else", "end", "br", "brIf", "brTable", "return", "call", "callIndirect", "returnCall", "returnCallIndirect"]);
const TABLE_GROW = 15;
const BY_LENGTH = new Set([8, 10, 11, 12, 14, TABLE_GROW, 17]); // after op.more: init, copy, fill
const SHORT = 128; // a constant length up to this is part of what the instruction costs
const MINUS_ONE = 0x7f;
// The type of results that may be a NaN whose bits differ between machines.
const FLOAT = new Uint8Array(256).fill(F32, 0x8d, 0x98).fill(F64, 0x9b, 0xa6).fill(F32, 0xb6, 0xb7).fill(F64, 0xbb, 0xbc);
const NAN = { [F32]: [op.f32Const, 0, 0, 0xc0, 0x7f], [F64]: [op.f64Const, 0, 0, 0, 0, 0, 0, 0xf8, 0x7f] };
const LOCALS = { left: I64, length: I32, grown: I32, [F32]: F32, [F64]: F64 }; // that a function may get
const MOST_LOCALS = Object.keys(LOCALS).length;

// Writes the body `source`, of a function with so many parameters, to `out`. `globals`: see module.js.
export const counting = (out, source, parameters, globals) => new Body(out, source, parameters, globals).write();

// The count is in a local, which costs next to nothing, and in the global whenever others could look.
class Body {
  constructor(out, source, parameters, globals) {
    this.out = out;
    this.source = source;
    this.globals = globals;
    this.count = parameters; // of its locals
    this.own = {};
    this.frames = []; // of the blocks, loops and ifs around the instruction
    this.live = true; // whether the instruction can be reached
    this.due = 0; // what was carried out since the count was brought up to date
    this.start = this.declare();
    this.left = this.local("left");
  }

  // Copies its locals, and declares none of each of ours. Returns where the instructions begin.
  declare() {
    const from = new Reader(this.source);
    const groups = from.list(() => [from.number(), from.byte()]);
    this.out.number(groups.length + MOST_LOCALS);
    for (const [count, type] of groups) {
      this.out.number(count).byte(type);
      this.count += count;
    }
    this.slot = this.out.at;
    for (let group = 0; group < MOST_LOCALS; group++) this.out.byte(0).byte(I32);
    return from.at;
  }

  // One of ours, which takes room on the stack only where it is needed.
  local(name) {
    if (!(name in this.own)) {
      this.out.buffer.set([1, LOCALS[name]], this.slot);
      this.slot += 2;
      this.own[name] = this.count++;
    }
    return this.own[name];
  }

  write() {
    const { source, out, globals } = this;
    out.bytes(op.block, NOTHING); // what runs out of fuel leaves it
    out.with(op.globalGet, globals.fuel).bytes(op.i64Const, 1, op.i64Sub).with(op.localTee, this.left);
    this.look();
    for (let at = this.start, last = at; at < source.length - 1;) {
      const end = next(source, at);
      this.instruction(source[at], at, end, last);
      last = at;
      at = end;
    }
    if (this.live) this.save();
    out.bytes(op.return, op.end).with(op.localGet, this.left).with(op.globalSet, globals.fuel).bytes(op.unreachable, op.end);
  }

  instruction(code, at, end, last) {
    const { source, out } = this;
    if (this.live && !FREE[code]) this.due++;
    if (ENDS_A_RUN[code]) this.control(code, at, end);
    else if (code === op.globalGet || code === op.globalSet) out.with(code, this.globals.moved(numberAt(source, at + 1)));
    else if (this.live && (code === op.memoryGrow || (code === op.more && BY_LENGTH.has(source[at + 1])))) this.byLength(at, end, last);
    else out.copy(source, at, end);
    if (FLOAT[code]) this.oneNaN(FLOAT[code]);
  }

  // A frame is `joined` if its end is reached in other ways than by its last instruction.
  control(code, at, end) {
    if (code === op.br || code === op.brIf || code === op.brTable) return this.branch(code, at, end);
    const { frames, out } = this;
    const comesBack = code === op.call || code === op.callIndirect;
    if (code === op.block || code === op.loop || code === op.if) {
      if (this.live && code !== op.block) this.flush();
      frames.push({ isLoop: code === op.loop, entered: this.live, joined: code === op.if && this.live, left: false });
    } else if (code === op.else) {
      const frame = frames.at(-1);
      if (this.live) this.flush();
      frame.joined = this.live || frame.left;
      this.live = frame.entered;
    } else if (code === op.end) {
      const { joined } = frames.pop();
      if (this.live && joined) this.flush();
      this.live ||= joined;
    } else if (this.live) {
      this.save();
      this.live = comesBack;
    }
    out.copy(this.source, at, end);
    if (this.live && comesBack) out.with(op.globalGet, this.globals.fuel).with(op.localSet, this.left);
    if (this.live && code === op.loop) {
      out.with(op.localGet, this.left);
      this.look();
    }
  }

  // A jump out of the function has one block more to leave now.
  branch(code, at, end) {
    const { frames, out } = this;
    const from = new Reader(this.source, at + 1), depths = [];
    if (code === op.brTable) from.number();
    while (from.at < end) depths.push(from.number());
    if (this.live) {
      this.flush();
      if (depths.includes(frames.length)) this.save();
      for (const depth of depths) {
        const frame = frames.at(-1 - depth);
        if (frame && !frame.isLoop) frame.joined = frame.left = true;
      }
      this.live = code === op.brIf;
    }
    out.byte(code);
    if (code === op.brTable) out.number(depths.length - 1);
    for (const depth of depths) out.number(depth === frames.length ? depth + 1 : depth);
  }

  byLength(at, end, last) {
    const { source, out } = this;
    const isNatural = source[last] === op.i32Const && !(source[at - 1] & 64);
    const isShort = isNatural && numberAt(source, last + 1) <= SHORT;
    const grows = source[at] === op.memoryGrow || source[at + 1] === TABLE_GROW;
    if (isShort) this.due += numberAt(source, last + 1);
    else this.flush();
    if (grows || !isShort) out.with(op.localTee, this.local("length"));
    if (!grows && !isShort) this.charge(0);
    out.copy(source, at, end);
    if (!grows) return;
    out.with(op.localTee, this.local("grown")).bytes(op.i32Const, MINUS_ONE, op.i32Ne, op.if, NOTHING);
    if (!isShort) this.charge(1);
    if (source[at] === op.memoryGrow) this.refused();
    out.byte(op.end).with(op.localGet, this.local("grown"));
  }

  // A guest must not get to know that the device refused what it may have: `pages` becomes 0, and it ends.
  refused() {
    const { out, globals } = this;
    out.byte(op.else).with(op.localGet, this.local("length")).with(op.globalGet, globals.pages);
    out.bytes(op.memorySize, 0, op.i32Sub, op.i32LeU, op.if, NOTHING);
    out.bytes(op.i32Const, 0).with(op.globalSet, globals.pages).bytes(op.unreachable, op.end);
  }

  charge(inside) {
    this.out.with(op.localGet, this.left).with(op.localGet, this.local("length"));
    this.out.bytes(op.i64ExtendI32U, op.i64Sub).with(op.localTee, this.left);
    this.look(inside);
  }

  // Leaves for the trap if the count on the stack is used up; `inside` so many blocks of our own.
  look(inside = 0) {
    this.out.with(op.i64Const, 0).byte(op.i64LeS).with(op.brIf, this.frames.length + inside);
  }

  flush() {
    if (this.due) this.settled().with(op.localSet, this.left);
  }

  save() {
    this.settled().with(op.globalSet, this.globals.fuel);
  }

  // Pushes the count less what is due.
  settled() {
    this.out.with(op.localGet, this.left);
    if (this.due) this.out.byte(op.i64Const).number(this.due, 63).byte(op.i64Sub);
    this.due = 0;
    return this.out;
  }

  oneNaN(type) {
    const value = this.local(type);
    this.out.with(op.localTee, value).bytes(...NAN[type]).with(op.localGet, value).with(op.localGet, value);
    this.out.bytes(type === F32 ? op.f32Eq : op.f64Eq, op.select);
  }
}
