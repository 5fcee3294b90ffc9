// The button of templates/play/_prove.html. What it needs is fetched only for whoever presses it.
const place = document.querySelector("[data-proof]");
const away = () => { place.querySelector("[role=status]").textContent = "The site cannot be reached just now. Check your network, then load this page again."; };

place.hidden = false;
place.querySelector("button").addEventListener("click", () => import("./prove.js").then(({ pressed }) => pressed(place), away));
