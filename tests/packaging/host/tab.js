// The test page of browser_host.py. It runs the test's commands on the runtime in static/js/host/.
import { hex, unlatin } from "/static/js/host/bytes.js";
import { loadImage } from "/static/js/host/images.js";
import { rewritten } from "/static/js/host/rewrite/module.js";
import { run } from "/static/js/host/run.js";
import { shake128 } from "/static/js/host/shake128.js";

let talker;
const told = (message) => new Promise((done, fail) => {
  talker.onmessage = ({ data }) => (data.error ? fail(new Error(data.error)) : done(data.value));
  talker.postMessage(message);
});

const ABLE = {
  async run(images, request, texts) {
    const files = Object.fromEntries(Object.entries(texts).map(([name, text]) => [name, unlatin(text)]));
    const heard = { shares: [], texts: [] };
    const hear = { progress: (share) => heard.shares.push(share), saved: (text) => heard.texts.push(text) };
    return { ...await run({ images, request, files }, hear), ...heard };
  },
  async begin(name, mostPages) {
    talker?.terminate();
    talker = new Worker(new URL("talker.js", import.meta.url), { type: "module" });
    return told({ image: await loadImage(name), mostPages });
  },
  talk: (name, ...values) => told({ name, values }),
  // Run each [function, argument, fuel] call in a new instance. Return [result or "trap", fuel left] for
  // each.
  async counted(bytes, mostPages, calls) {
    const { file, pages } = rewritten(unlatin(bytes));
    const module = await WebAssembly.compile(await file.arrayBuffer());
    const global = (value, first) => new WebAssembly.Global({ value, mutable: true }, first);
    return calls.map(([name, number, fuel]) => {
      const host = { fuel: global("i64", BigInt(fuel)), pages: global("i32", mostPages), memory: new WebAssembly.Memory({ initial: pages, maximum: mostPages }) };
      let gave = "trap";
      try {
        gave = new WebAssembly.Instance(module, { host }).exports[name](number) ?? null;
      } catch (error) {
        if (!(error instanceof WebAssembly.RuntimeError)) throw error;
      }
      return [gave, Math.max(0, Number(host.fuel.value))];
    });
  },
  async digests(texts) {
    const { md5 } = await import("/static/js/volunteer/md5.js");
    return texts.map(unlatin).map((bytes) => [hex(shake128(bytes, bytes.length)), md5(bytes)]);
  },
};

for (let answer = null; ;) {
  const [name, ...values] = await (await fetch("/next", { method: "POST", body: JSON.stringify(answer) })).json();
  answer = await ABLE[name](...values).then((value) => ({ value: value ?? null }), (error) => ({ error: error.message }));
}
