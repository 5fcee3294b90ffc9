// Submits a <form data-two> as soon as two of its checkboxes are ticked.
const form = document.querySelector("form[data-two]");
form?.addEventListener("change", () => {
  if (form.querySelectorAll(":checked").length === 2) form.submit();
});
// Clear the checkboxes when the user navigates back from the page that compares the two selected items.
window.addEventListener("pageshow", () => form?.reset());
