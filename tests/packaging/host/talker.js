// Answers what a program may ask of the host, for a test that is the program; in a Worker, with its stack.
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
