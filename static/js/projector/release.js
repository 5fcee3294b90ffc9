// Releases the results from the last slide. The show stays on screen, because the audience can see it.
const TIMEOUT_MS = 20000;

// Return the reason why the release failed, or "" if it succeeded. Repeating it is harmless.
async function send(form) {
  try {
    const response = await fetch(form.action, {
      method: "POST",
      body: new FormData(form),
      redirect: "manual",
      signal: AbortSignal.timeout(TIMEOUT_MS),
    });
    if (response.ok) return "";
    if (response.status === 409) return `Not released. ${(await response.json()).message}`;
    if (response.status < 500) return "Not released. Reload this page, and sign in if asked.";
  } catch {
    // A lost connection is reported like an error of the server.
  }
  return "The site did not confirm the release. Try again.";
}

// `report(text)` shows a problem, or clears it if the text is empty.
export async function release(form, report) {
  const button = form.querySelector("button");
  if (button.ariaDisabled) return;
  button.ariaDisabled = "true";
  const problem = await send(form);
  button.ariaDisabled = null;
  report(problem);
  if (problem) return;
  const template = document.getElementById("release");
  template.content.replaceChildren(
    Object.assign(document.createElement("p"), { textContent: "All results are released" }),
  );
  document.getElementById("screen").focus();
  document.querySelector("#stage form")?.replaceWith(template.content.cloneNode(true));
  document.getElementById("reveal")?.setAttribute("hidden", "");
}
