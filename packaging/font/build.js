// Builds static/fonts/: subsets of the Inter typeface, their style sheet and their licence.
import { createHash } from "node:crypto";
import { copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import subsetFont from "subset-font";

const FOLDER = "../../static/fonts";
const SOURCE = "node_modules/inter-ui";
const WEIGHTS = { min: 400, max: 700 };
const TEXT_FEATURES = ["kern", "ccmp", "locl", "mark"];
// A browser downloads a subset only if the page uses one of its characters.
const SUBSETS = {
  latin: { ranges: "20-2F 3A-7E A0-FF 2009 2013-2014 2018-201E 2022 2026 202F 2039-203A 20AC 2190-2193 2212 2248 2264-2265 25B2 25BC 2713", features: TEXT_FEATURES },
  // Inter's tabular figures also widen hyphens and spaces, which spoils names in tables. Only digits keep the feature.
  digits: { ranges: "30-39", features: ["kern", "tnum"] },
  // The other Latin letters of European languages and Vietnamese, Greek, and Cyrillic.
  extended: { ranges: "100-17F 18F 1A0-1A1 1AF-1B0 218-21B 259 2BC 386-3CE 400-45F 490-491 1E80-1E85 1E9E 1EA0-1EF9", features: TEXT_FEATURES },
};

function characters(range) {
  const [first, last = first] = range.split("-").map((hex) => parseInt(hex, 16));
  return Array.from({ length: last - first + 1 }, (_, index) => String.fromCodePoint(first + index));
}

// Write a subset and return its @font-face rule. The file's name contains a digest, so browsers may cache it permanently.
async function build([name, { ranges, features }]) {
  const options = { targetFormat: "woff2", keepFeatures: features, variationAxes: { opsz: 14, wght: WEIGHTS } };
  const text = ranges.split(" ").flatMap(characters).join("");
  const font = await subsetFont(readFileSync(`${SOURCE}/variable/InterVariable.woff2`), text, options);
  const file = `inter-${name}-${createHash("sha256").update(font).digest("hex").slice(0, 8)}.woff2`;
  writeFileSync(`${FOLDER}/${file}`, font);
  return `@font-face { font-family: Inter; font-weight: ${WEIGHTS.min} ${WEIGHTS.max}; font-display: swap; src: url(${file}); unicode-range: U+${ranges.replaceAll(" ", ",U+")}; }\n`;
}

rmSync(FOLDER, { recursive: true, force: true });
mkdirSync(FOLDER);
let sheet = "/* Inter, built by packaging/font. Licence: inter-licence.txt */\n";
for (const subset of Object.entries(SUBSETS)) sheet += await build(subset);
writeFileSync(`${FOLDER}/inter.css`, sheet);
copyFileSync(`${SOURCE}/LICENSE.txt`, `${FOLDER}/inter-licence.txt`);
