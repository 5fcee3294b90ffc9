// Serves the runtime's host functions, so that a test can act as the program in an image. It runs in a Web
// Worker, and therefore with a Web Worker's stack size.
import { programImports } from "/static/js/host/program.js";

let functions;

function begin({ image, mostPages }) {
  functions = programImports({ images: [image], files: {} });
  const { Memory } = WebAssembly;
  if (mostPages) WebAssembly.Memory = function ({ initial }) { return new Memory({ initial, maximum: mostPages }); };
}

function answer({ name, values }) {
  const [takes, , call] = functions[name];
  return call(...values.map((value, place) => (takes[place] === "u64" ? BigInt(value) : value)));
}

onmessage = async ({ data }) => {
  try {
    postMessage({ value: await (data.image ? begin(data) : answer(data)) });
  } catch (error) {
    postMessage({ error: error.message });
  }
};
