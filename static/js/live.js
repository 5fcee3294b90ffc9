// Live updates by polling. An element with data-live="URL" is replaced about every two seconds by the HTML
// fragment at that URL. Polling stops when a fragment has no data-live attribute.
//
// - An empty fragment removes the element.
// - A fragment with data-reload reloads the whole page.
// - A fragment with data-say="text" has that text announced to screen readers whenever the text changes.
//
// An update preserves open <details> elements, the focus and the scroll position of tables. An unchanged
// fragment leaves the DOM untouched. Other scripts can preserve more state by listening for the
// "live:changed" event, whose `detail.old` is the replaced element.
//
// If <main> has data-feed="URL", live-feed.js updates all of these elements with one request instead.
const POLL_INTERVAL_MS = 2000;
const MAX_POLL_INTERVAL_MS = 30000;
const TIMEOUT_MS = 60000;
const JITTER = 0.2;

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

export function announce(text) {
  const liveRegion = document.getElementById("live-words");
  if (liveRegion) liveRegion.textContent = text;
}

function replace(part, fresh) {
  const state = saveState(part);
  part.replaceWith(fresh);
  fresh.dispatchEvent(new CustomEvent("live:changed", { bubbles: true, detail: { old: part } }));
  restoreState(fresh, state);
  if (fresh.dataset.say && fresh.dataset.say !== part.dataset.say) announce(fresh.dataset.say);
}

// Return the response's text, or null if access is refused. The browser's cache sends the ETag.
async function fetchText(url) {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const response = await fetch(url, { headers: { "X-Requested-With": "live" }, redirect: "manual", signal });
  if (response.type === "opaqueredirect" || [401, 403, 404, 410].includes(response.status)) return null;
  if (!response.ok) throw new Error(String(response.status));
  return response.text();
}

const randomBetween = (low, high) => low + Math.random() * (high - low);

// Wait for about `delay` ms. In a hidden tab, wait until the tab is visible again instead.
function nextTurn(delay) {
  return new Promise((resolve) => {
    function resumeIfVisible() {
      if (document.hidden) return;
      clearTimeout(timer);
      document.removeEventListener("visibilitychange", resumeIfVisible);
      resolve();
    }
    const timer = setTimeout(resumeIfVisible, delay * randomBetween(1 - JITTER, 1 + JITTER));
    document.addEventListener("visibilitychange", resumeIfVisible);
  });
}

// Pass each changed response to `update` as a DocumentFragment, for as long as `currentUrl` returns a URL.
// Return false if polling ended because access was refused.
export async function poll(currentUrl, update, interval = POLL_INTERVAL_MS) {
  let last = null;
  let delay = interval;
  while (currentUrl()) {
    await nextTurn(delay);
    if (!currentUrl()) break;
    try {
      const html = await fetchText(currentUrl());
      if (html === null) return false;
      if (html !== last) update(Object.assign(document.createElement("template"), { innerHTML: html }).content);
      last = html;
      delay = interval;
    } catch {
      delay = Math.min(delay * 2, MAX_POLL_INTERVAL_MS);
    }
  }
  return true;
}

function watch(part) {
  poll(() => part.isConnected && part.dataset.live, ({ firstElementChild: fresh }) => {
    if (!fresh) return part.remove();
    replace(part, fresh);
    part = fresh;
    if ("reload" in fresh.dataset) window.location.reload();
  });
}

export const watchAll = () => document.querySelectorAll("[data-live]").forEach(watch);
