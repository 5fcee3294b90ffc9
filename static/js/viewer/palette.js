// The board's colours, which match those of the GIFs (pacman_engine/render/palette.py).
export const RED_SIDE = { floor: "#150f1f", wall: "#261a30", edge: "#a9586c", first: "#ff6b6e", second: "#ffa79c", fear: "#5d2f44" };
export const BLUE_SIDE = { floor: "#0e1224", wall: "#192241", edge: "#4f72b4", first: "#6aa5ff", second: "#a4cdff", fear: "#2f4674" };
export const DOT = "#ffd23f";
export const TEXT = "#ecedf7";
export const SOFT = "#a4a8c3";
export const PUPIL = "#14152a";

export const isRed = (agent) => agent % 2 === 0;
export const colours = (agent) => (isRed(agent) ? RED_SIDE : BLUE_SIDE);
export const colourOf = (agent) => (agent > 1 ? colours(agent).second : colours(agent).first);
