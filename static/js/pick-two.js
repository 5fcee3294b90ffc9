// <form data-two>: as soon as two of its boxes are ticked, it is sent.
const form = document.querySelector("form[data-two]");
form?.addEventListener("change", () => {
  if (form.querySelectorAll(":checked").length === 2) form.submit();
});
// The way back from the comparison begins a new one.
window.addEventListener("pageshow", () => form?.reset());
