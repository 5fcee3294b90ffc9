// The interactive API reference: Swagger UI, with this page's own token field instead of its dialog. The
// token stays in a variable here. Swagger UI knows only a placeholder, which its curl examples show.
import { SCHEME, labelControls, siteComponents } from "./components.js";

const PLACEHOLDER = "TOKEN";
const root = document.querySelector("#api-reference");
const form = document.querySelector("#api-token-form");
const field = form.querySelector("input");
const status = form.querySelector("[role=status]");
let token = "";
let onComplete;
const schemaLoaded = new Promise((resolve) => { onComplete = resolve; });

function addToken(request) {
  const { Authorization: placeholder, ...headers } = request.headers ?? {};
  if (placeholder && token) headers.Authorization = `Bearer ${token}`;
  return { ...request, headers };
}

const ui = window.SwaggerUIBundle({
  url: root.dataset.schema,
  domNode: root,
  plugins: [siteComponents],
  tryItOutEnabled: true,
  displayRequestDuration: true,
  syntaxHighlight: false, // its colours do not follow the colour scheme
  validatorUrl: null, // the default is another site
  requestInterceptor: addToken,
  showMutatedRequest: false,
  onComplete,
});
new MutationObserver(() => labelControls(root)).observe(root, { childList: true, subtree: true });

function report(message, tone) {
  status.textContent = message;
  status.className = `small tone-${tone}`;
}

function forgetToken() {
  if (token) ui.authActions.logout([SCHEME]);
  token = "";
}

async function useToken(text) {
  forgetToken();
  if (!text) return report("Requests are sent without a token.", "soft");
  if (!/^[!-~]+$/.test(text)) return report("This is not a token. Copy the whole token, and nothing else.", "bad");
  try {
    const url = new URL("me", new URL(root.dataset.schema, location.href));
    const response = await fetch(url, { headers: { Authorization: `Bearer ${text}` } });
    const answer = await response.json();
    if (!response.ok) return report(answer.detail, "bad");
    await schemaLoaded; // until then, Swagger UI ignores an authorisation
    token = text;
    ui.preauthorizeApiKey(SCHEME, PLACEHOLDER);
    return report(`Requests are sent as ${answer.username}. Scopes: ${answer.token.scopes.join(", ")}.`, "good");
  } catch {
    return report("The site did not respond. Check your connection and try again.", "bad");
  }
}

form.addEventListener("submit", (event) => {
  event.preventDefault();
  useToken(field.value.trim());
});
// The browser may keep the page in memory for its Back button.
window.addEventListener("pagehide", () => {
  forgetToken();
  field.value = status.textContent = "";
});
form.hidden = false;
