// Live updates by polling. An element with data-live="URL" is replaced every two seconds by the HTML fragment
// at that URL. Polling stops when a fragment has no data-live attribute.
//
// - An empty fragment removes the element.
// - A fragment with data-reload reloads the whole page.
// - A fragment with data-say="text" has that text announced to screen readers whenever the text changes.
//
// An update preserves open <details> elements, the focus and the scroll position of tables. An unchanged
// fragment leaves the DOM untouched. Other scripts can preserve more state by listening for the
// "live:changed" event, whose `detail.old` is the replaced element.
const POLL_INTERVAL_MS = 2000;
const MAX_POLL_INTERVAL_MS = 30000;

// Elements that can have the focus. After an update, the focused one is found by its id, href or text.
const FOCUSABLE = "a[href], button, input, summary, [tabindex]";
const FRAME = ".table-frame";
const focusKey = (element) => element.id || element.getAttribute("href") || element.textContent.trim();

function saveState(part) {
  const open = [...part.querySelectorAll("details[id]")].map((d) => [d.id, d.open]);
  const focus = part.contains(document.activeElement) ? focusKey(document.activeElement) : "";
  const scrolled = [...part.querySelectorAll(FRAME)].map((frame) => [frame.scrollLeft, frame.scrollTop]);
  return { open, focus, scrolled };
}

function restoreState(part, state) {
  for (const [id, open] of state.open) {
    const details = document.getElementById(id);
    if (details && part.contains(details)) details.open = open;
  }
  part.querySelectorAll(FRAME).forEach((frame, number) => frame.scrollTo(...(state.scrolled[number] ?? [0, 0])));
  if (!state.focus) return;
  const same = [...part.querySelectorAll(FOCUSABLE)].find((e) => focusKey(e) === state.focus);
  same?.focus({ preventScroll: true });
}

function announce(text) {
  const liveRegion = document.getElementById("live-words");
  if (liveRegion) liveRegion.textContent = text;
}

function replace(part, html) {
  const template = document.createElement("template");
  template.innerHTML = html.trim();
  const fresh = template.content.firstElementChild;
  if (!fresh) { part.remove(); return null; }
  const state = saveState(part);
  part.replaceWith(fresh);
  fresh.dispatchEvent(new CustomEvent("live:changed", { bubbles: true, detail: { old: part } }));
  restoreState(fresh, state);
  if (fresh.dataset.say && fresh.dataset.say !== part.dataset.say) announce(fresh.dataset.say);
  return fresh;
}

async function fetchFragment(url) {
  const response = await fetch(url, { headers: { "X-Requested-With": "live" }, redirect: "manual" });
  if (response.type === "opaqueredirect" || [401, 403, 404, 410].includes(response.status)) return null;
  if (!response.ok) throw new Error(String(response.status));
  return response.text();
}

function watch(part) {
  if (!part?.dataset?.live || part.dataset.liveWatched) return;
  part.dataset.liveWatched = "yes";
  let last = null;
  let delay = POLL_INTERVAL_MS;
  async function poll() {
    if (!part.isConnected) return;
    if (document.hidden) return void setTimeout(poll, POLL_INTERVAL_MS);
    try {
      const html = await fetchFragment(part.dataset.live);
      if (html === null) return;
      delay = POLL_INTERVAL_MS;
      if (html !== last) {
        const fresh = replace(part, html);
        if (fresh?.dataset.reload !== undefined) return void window.location.reload();
        if (!fresh?.dataset.live) return;
        fresh.dataset.liveWatched = "yes";
        part = fresh;
        last = html;
      }
    } catch {
      delay = Math.min(delay * 2, MAX_POLL_INTERVAL_MS);
    }
    setTimeout(poll, delay);
  }
  setTimeout(poll, delay);
}

document.querySelectorAll("[data-live]").forEach(watch);
