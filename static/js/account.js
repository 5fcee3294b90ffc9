// Reloads a signed-in user's page when they sign out in another tab, or someone else signs in. The page then shows
// nothing of theirs, and a volunteer's tab stops. tournament/web/common/browser_data.py sets the cookie.
const ACCOUNT_CHECK_MS = 1000,
  NAVIGATION_MS = 10000;

// Return a name for the account, "none" after signing out, or undefined if the session has merely expired.
const currentAccount = () => document.cookie.match(/(?:^|; )account=(\w+)/)?.[1];

// An expired session leaves an open page alone, because it may hold a half-written form, unless the page has
// `data-ends-with-session`. A page that returns from the browser's history never outlives its session.
export function watchAccount() {
  const endsWithSession = document.querySelector("[data-ends-with-session]");
  const owner = currentAccount();
  if (!owner || owner === "none") return;
  // The page that signs out sees the cookie change while it follows the redirect, which a reload would cancel.
  let leavesUntil = 0;
  window.addEventListener("beforeunload", () => {
    leavesUntil = Date.now() + NAVIGATION_MS;
  });
  const check = (event) => {
    if (Date.now() < leavesUntil && !event?.persisted) return;
    const account = currentAccount();
    if (account === owner) document.body.hidden = false; // The page stayed because it has unsaved work.
    if (account === owner || document.body.hidden || !(account || endsWithSession || event?.persisted)) return;
    document.body.hidden = true;
    // Unlike a reload, this never repeats a POST.
    window.location.replace(window.location.pathname + window.location.search);
  };
  setInterval(check, ACCOUNT_CHECK_MS);
  window.cookieStore?.addEventListener("change", check);
  window.addEventListener("pageshow", check);
  document.addEventListener("visibilitychange", check);
}
