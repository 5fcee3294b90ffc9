// Redirects old links to sections of the guide (the site's documentation) that were renamed or moved to
// another page. Browsers do not send the URL's fragment, so the server cannot redirect these links.
const moved = new Map(Object.entries(JSON.parse(document.querySelector("[data-moved]").dataset.moved)));
const anchor = location.hash.slice(1);
if (moved.has(anchor) && !document.getElementById(anchor)) location.replace(moved.get(anchor));
