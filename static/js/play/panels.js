// The panels of the Play page: "console", "problems", "results" and "rules".
import { byId } from "./page.js";

export const showPanel = (name) => byId(`panel-${name}`).scrollIntoView({ block: "nearest" });
