// Opens <details class="confirm"> as a modal dialog. Without this script, the element expands in place.
document.addEventListener("click", (event) => {
  const summary = event.target.closest(".confirm > summary");
  if (!summary) return;
  event.preventDefault();
  const details = summary.parentElement;
  const body = details.querySelector(".confirm-body");
  const dialog = document.createElement("dialog");
  dialog.setAttribute("aria-labelledby", body.querySelector("[id]")?.id ?? "");
  dialog.append(body);
  document.body.append(dialog);
  dialog.addEventListener("close", () => { details.append(body); dialog.remove(); summary.focus(); });
  dialog.addEventListener("click", (inner) => {
    if (inner.target === dialog || inner.target.closest("[data-close]")) dialog.close();
  });
  const cancelButton = body.querySelector("[data-close]");
  cancelButton.hidden = false;
  dialog.showModal();
  // Focus the cancel button, so that pressing Enter by accident does not confirm a destructive action.
  if (body.querySelector(".button-bad") && !body.querySelector("input:not([type=hidden])")) cancelButton.focus();
});
