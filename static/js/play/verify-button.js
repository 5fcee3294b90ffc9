// The button of templates/play/_prove.html. What it needs is fetched only for whoever presses it.
const place = document.querySelector("[data-proof]");
const away = () => { place.querySelector("[role=status]").textContent = "Cannot reach the site. Check your connection, then reload the page."; };

place.hidden = false;
place.querySelector("button").addEventListener("click", () => import("./verify.js").then(({ pressed }) => pressed(place), away));
