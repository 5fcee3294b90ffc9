// The scripts that every page loads. The web server sends them as one file, so they may use only the syntax
// that pacman_engine/match/playback/html_export.py can bundle. That file omits the lines that start with `//`.
import "./copy.js";
import "./dialog.js";
import "./sort.js";
import "./gif-toggle.js";
import "./crosstab.js";
import "./tabs.js";
import "./local-time.js";
import { watchAccount } from "./account.js";
import { watchAll } from "./live.js";
import { watchFeed } from "./live-feed.js";

watchAccount();
const { feed, ownTeam } = document.querySelector("main").dataset;
if (feed) watchFeed(feed, ownTeam);
else watchAll();
