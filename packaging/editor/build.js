// Bundles parts.js into the single CodeMirror file that the site serves, and collects the licences of the
// bundled packages.
import { readFileSync, writeFileSync } from "node:fs";
import { buildSync } from "esbuild";

const TO = "../../static/vendor/codemirror";
const banner = { js: "// CodeMirror 6, made by packaging/editor. Licences: codemirror.txt" };
const { metafile } = buildSync({ entryPoints: ["parts.js"], outfile: `${TO}.js`, bundle: true, minify: true, format: "esm", metafile: true, banner });
const folders = new Set(Object.keys(metafile.inputs).flatMap((path) => path.match(/^node_modules\/(?:@[^/]+\/)?[^/]+/) ?? []));
const licence = (folder) => {
  const { name, version } = JSON.parse(readFileSync(`${folder}/package.json`));
  return `== ${name} ${version}\n\n${readFileSync(`${folder}/LICENSE`)}`;
};
writeFileSync(`${TO}.txt`, [...folders].sort().map(licence).join("\n"));
