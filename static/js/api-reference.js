// The interactive API reference: Swagger UI, with this page's own token field instead of its dialog. The
// token stays in a variable here. Swagger UI knows only a placeholder, which its curl examples show.
const PLACEHOLDER = "TOKEN";
const SCHEME = "BearerToken";
const root = document.querySelector("#api-reference");
const form = document.querySelector("#api-token-form");
const field = form.querySelector("input");
const status = form.querySelector("[role=status]");
let token = "";

function addToken(request) {
  const { Authorization: placeholder, ...headers } = request.headers ?? {};
  if (placeholder && token) headers.Authorization = `Bearer ${token}`;
  return { ...request, headers };
}

// Return the badge that names the scope that an operation needs. It replaces Swagger UI's padlock.
function withScope(Summary, { React }) {
  return (props) => {
    const security = props.operationProps.get("security")?.toJS() ?? [];
    const scope = security.every((one) => one[SCHEME]) && security[0]?.[SCHEME][0];
    const badge = scope && React.createElement("span", { className: "tag", title: "Required scope" }, scope);
    return React.createElement("div", { className: "api-summary" }, React.createElement(Summary, props), badge);
  };
}

const nothing = () => null;
const siteDesign = () => ({
  components: {
    InfoContainer: nothing,
    ServersContainer: nothing,
    AuthorizeBtnContainer: nothing,
    authorizeOperationBtn: nothing,
    CopyToClipboardBtn: nothing,
    Models: nothing,
  },
  wrapComponents: { OperationSummary: withScope },
});

const ui = window.SwaggerUIBundle({
  url: root.dataset.schema,
  domNode: root,
  plugins: [siteDesign],
  deepLinking: true,
  tryItOutEnabled: true,
  displayRequestDuration: true,
  defaultModelExpandDepth: 2,
  syntaxHighlight: false, // its colours do not follow the colour scheme
  validatorUrl: null, // the default is another site
  requestInterceptor: addToken,
  showMutatedRequest: false,
});

function report(message, tone) {
  status.textContent = message;
  status.className = `small tone-${tone}`;
}

function forgetToken() {
  token = "";
  ui.authActions.logout([SCHEME]);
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
