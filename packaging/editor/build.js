// Builds the bundles in static/vendor/. Each NAME.js gets a NAME.txt with the licences of its packages.
import { readFileSync, writeFileSync } from "node:fs";
import { buildSync } from "esbuild";

const FOLDER = "../../static/vendor";
// CodeMirror works only with one instance of each of these packages, so the extras import them from the main
// bundle.
const SHARED = ["@codemirror/language", "@codemirror/state", "@codemirror/view"];

function licence(folder) {
  const { name, version } = JSON.parse(readFileSync(`${folder}/package.json`));
  return `== ${name} ${version}\n\n${readFileSync(`${folder}/LICENSE`)}`;
}

// Bundle the module whose source is `contents`. Return the bundle's code, in which the `external` packages
// are still imported by name.
function build(name, title, contents, external = []) {
  const banner = { js: `// ${title}, built by packaging/editor. Licences: ${name}.txt` };
  const options = { stdin: { contents, resolveDir: "." }, bundle: true, minify: true, format: "esm", metafile: true, write: false, banner, external };
  const { metafile, outputFiles: [{ text }] } = buildSync(options);
  const folders = new Set(Object.keys(metafile.inputs).flatMap((path) => path.match(/^node_modules\/(?:@[^/]+\/)?[^/]+/) ?? []));
  writeFileSync(`${FOLDER}/${name}.txt`, [...folders].sort().map(licence).join("\n"));
  writeFileSync(`${FOLDER}/${name}.js`, external.reduce((code, shared) => code.replaceAll(`from"${shared}"`, 'from"./codemirror.js"'), text));
  return text;
}

const extras = build("codemirror-extras", "CodeMirror 6 extensions", 'export * from "./extras.js";', SHARED);
const sharedExports = [...extras.matchAll(/import\{(.*?)\}from(".*?")/g)].flatMap(([, names, source]) =>
  names.split(",").map((name) => `export { ${name.split(" ")[0]} } from ${source};`));
build("codemirror", "CodeMirror 6", ['export * from "./parts.js";', ...new Set(sharedExports)].join("\n"));
build("diff", "jsdiff", 'export { diffWordsWithSpace, structuredPatch } from "diff";');
