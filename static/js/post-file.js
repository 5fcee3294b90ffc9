// Sends a form with one file, and says in a sentence what became of it.
const WHY = {
  400: "The server could not read the upload. Reload the page, then choose the file again.",
  403: "The server rejected the upload, possibly because you signed in again in another tab. Reload the page, then choose the file again.",
  404: "This upload form is out of date. Reload the page, then choose the file again.",
  413: "The file is too large for a proxy server between you and the site. Remove any files that your agent does not need.",
  429: "Too many requests have come from your network. Wait a minute, then submit again.",
  500: "A server error interrupted the upload. You did nothing wrong. Submit again, and tell your instructor if the error persists.",
  502: "The server is not responding and may be restarting. Submit again in a minute.",
};
WHY[408] = WHY[503] = WHY[504] = WHY[502];
const RELOAD = [400, 403, 404];
const SIGNED_OUT = "You have been signed out. Sign in, then come back to this tab and submit again. Your file is still selected.";
const STRANGER = "The response did not come from this site. Your network may require you to sign in first. Open the site in a new tab, then submit again.";
const BROKE = "The site is reachable, but the upload did not arrive. Submit again. If the upload keeps failing, the file may be too large for a proxy server between you and the site.";
const AWAY = "The site cannot be reached right now. Submit again in a minute. If other sites do not load either, check your network connection.";
const LOST = "The connection was lost. Check your network connection, then submit again.";

const SIGN_IN = { words: SIGNED_OUT, link: "sign-in" };

// Whether the own page leads to the sign-in page now; null if the site cannot be reached.
async function signedOut(form) {
  try {
    return (await fetch(form.dataset.page, { redirect: "manual", cache: "no-store" })).type === "opaqueredirect";
  } catch {
    return null;
  }
}

// What the page should do: { location } to go there, or { words, link } to say; link: "", "reload" or "sign-in".
async function meaning(request, form) {
  const { response: answer, status } = request;
  if (answer?.location) return { location: answer.location };
  if (answer?.error) return { words: answer.error, link: answer.reload ? "reload" : "", choices: answer.choices };
  const place = new URL(request.responseURL || form.action, form.action).pathname;
  if (place === new URL(form.dataset.signIn, form.action).pathname) return SIGN_IN;
  if (status === 403 && await signedOut(form)) return SIGN_IN;
  const words = WHY[status] ?? (status >= 500 ? WHY[500] : STRANGER);
  return { words: status === 200 ? words : `${words} (HTTP ${status})`, link: RELOAD.includes(status) ? "reload" : "" };
}

// No answer came: that has several causes, and only one of them is the person's own connection.
async function silence(form) {
  const out = await signedOut(form);
  if (out === null) return { words: navigator.onLine ? AWAY : LOST, link: "" };
  return out ? SIGN_IN : { words: BROKE, link: "" };
}

// The token of today's sign-in, which may be younger than the page.
function token() {
  return document.cookie.match(/(?:^|; )csrftoken=([^;]+)/)?.[1];
}

export function send(form, file, onProgress) {
  const data = new FormData(form);
  data.set("file", file, file.name);
  if (token()) data.set("csrfmiddlewaretoken", token());
  const request = new XMLHttpRequest();
  request.upload.addEventListener("progress", (event) => {
    if (event.lengthComputable) onProgress(event.loaded / event.total);
  });
  return new Promise((done) => {
    request.addEventListener("load", () => done(meaning(request, form)));
    request.addEventListener("error", () => done(silence(form)));
    request.responseType = "json";
    request.open("POST", form.action);
    request.setRequestHeader("Accept", "application/json");
    request.send(data);
  });
}
