// Submits a form with one file, and turns any failure into an error message for the user.
const STATUS_MESSAGES = {
  400: "The server could not read the upload. Reload the page, then choose the file again.",
  403: "The server rejected the upload, possibly because you signed in again in another tab. Reload the page, then choose the file again.",
  404: "This upload form is out of date. Reload the page, then choose the file again.",
  413: "The file is too large for a proxy server between you and the site. Remove any files that your agent does not need.",
  429: "Too many requests have come from your network. Wait a minute, then submit again.",
  500: "A server error interrupted the upload. You did nothing wrong. Submit again, and tell your instructor if the error persists.",
  502: "The server is not responding and may be restarting. Submit again in a minute.",
};
STATUS_MESSAGES[408] = STATUS_MESSAGES[503] = STATUS_MESSAGES[504] = STATUS_MESSAGES[502];
const RELOAD_STATUSES = [400, 403, 404];
const SIGNED_OUT = "You have been signed out. Sign in, then come back to this tab and submit again. Your file is still selected.";
const FOREIGN_RESPONSE = "The response did not come from this site. Your network may require you to sign in first. Open the site in a new tab, then submit again.";
const UPLOAD_FAILED = "The site is reachable, but the upload did not arrive. Submit again. If the upload keeps failing, the file may be too large for a proxy server between you and the site.";
const UNREACHABLE = "The site cannot be reached right now. Submit again in a minute. If other sites do not load either, check your network connection.";
const OFFLINE = "The connection was lost. Check your network connection, then submit again.";

const SIGN_IN = { message: SIGNED_OUT, link: "sign-in" };

// Return true if the current page now redirects to the sign-in page, or null if the site is unreachable.
async function isSignedOut(form) {
  try {
    return (await fetch(form.dataset.page, { redirect: "manual", cache: "no-store" })).type === "opaqueredirect";
  } catch {
    return null;
  }
}

function askToReplace(form, { error, newer }) {
  const box = form.querySelector("[data-upload-conflict]");
  box.querySelector("#upload-conflict").textContent = error;
  box.querySelector("[data-upload-version]").textContent = newer.version;
  box.hidden = false;
  Object.assign(form.elements.replace, { value: newer.version, checked: false, disabled: false }).focus();
  return { message: "", newer };
}

// Convert the server's response into the result of the upload.
//
// The result is one of these:
// - { location, submission }: the URL to navigate to, and the stored submission.
// - { message, link }: an error to show. `link` selects the link that follows the message, and is "", "reload"
//   or "sign-in".
// - { message: "", newer }: a teammate's newer submission. The form now asks whether to replace it.
async function interpretResponse(request, form) {
  const { response, status } = request;
  if (response?.location) return response;
  if (response?.newer) return askToReplace(form, response);
  if (response?.error) return { message: response.error, link: response.reload ? "reload" : "", choices: response.choices };
  const path = new URL(request.responseURL || form.action, form.action).pathname;
  if (path === new URL(form.dataset.signIn, form.action).pathname) return SIGN_IN;
  if (status === 403 && await isSignedOut(form)) return SIGN_IN;
  const message = STATUS_MESSAGES[status] ?? (status >= 500 ? STATUS_MESSAGES[500] : FOREIGN_RESPONSE);
  return { message: status === 200 ? message : `${message} (HTTP ${status})`, link: RELOAD_STATUSES.includes(status) ? "reload" : "" };
}

// Return the error to show when no response arrived. The user's connection is only one possible cause.
async function explainNetworkError(form) {
  const signedOut = await isSignedOut(form);
  if (signedOut === null) return { message: navigator.onLine ? UNREACHABLE : OFFLINE, link: "" };
  return signedOut ? SIGN_IN : { message: UPLOAD_FAILED, link: "" };
}

// Return the CSRF token from the cookie. The token in the form is stale if the user has signed in again since
// the page was loaded.
function csrfToken() {
  return document.cookie.match(/(?:^|; )csrftoken=([^;]+)/)?.[1];
}

export function postFile(form, file, onProgress) {
  const data = new FormData(form);
  data.set("file", file, file.name);
  if (csrfToken()) data.set("csrfmiddlewaretoken", csrfToken());
  const request = new XMLHttpRequest();
  request.upload.addEventListener("progress", (event) => {
    if (event.lengthComputable) onProgress(event.loaded / event.total);
  });
  return new Promise((resolve) => {
    request.addEventListener("load", () => resolve(interpretResponse(request, form)));
    request.addEventListener("error", () => resolve(explainNetworkError(form)));
    request.responseType = "json";
    request.open("POST", form.action);
    request.setRequestHeader("Accept", "application/json");
    request.send(data);
  });
}
