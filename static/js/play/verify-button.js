// The Verify button in templates/play/_verify.html. The verification code is loaded only when it is pressed.
const container = document.querySelector("[data-proof]");
const showNetworkError = () => { container.querySelector("[role=status]").textContent = "Cannot reach the site. Check your connection, then reload the page."; };

container.hidden = false;
container.querySelector("button").addEventListener("click", () => import("./verify.js").then(({ toggleVerification }) => toggleVerification(container), showNetworkError));
