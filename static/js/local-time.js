// A time that a page tells in the site's zone gets the visitor's own beside it, where that differs:
// <time datetime="2026-12-24T18:00:00+00:00" data-clock>Thursday 24 December, 18:00 UTC</time>
// An element with data-left="SECONDS" counts them down, whatever the visitor's clock is set to.
const OFFSET = /([+-])(\d\d):?(\d\d)$/;
const CLOCK = new Intl.DateTimeFormat("en-GB", { weekday: "long", hour: "2-digit", minute: "2-digit" });

function isElsewhere(time) {
  const [, sign, hours, minutes] = OFFSET.exec(time.dateTime) ?? ["", "+", 0, 0];
  const there = (sign === "-" ? -1 : 1) * (60 * Number(hours) + Number(minutes));
  return there !== -new Date(time.dateTime).getTimezoneOffset();
}

// Formats a duration in two units, omitting the smaller one if it is zero: "in 4 days 3 h", "in 4 days".
function inTwoUnits(large, largeUnit, small, smallUnit) {
  return `in ${large} ${largeUnit}${small ? ` ${small} ${smallUnit}` : ""}`;
}

function leftWords(seconds) {
  const [days, hours, minutes] = [seconds / 86400, seconds / 3600, seconds / 60].map(Math.floor);
  if (seconds <= 0) return "closed";
  if (days >= 2) return inTwoUnits(days, "days", hours % 24, "h");
  if (hours) return inTwoUnits(hours, "h", minutes % 60, "min");
  if (minutes) return inTwoUnits(minutes, "min", Math.floor(seconds % 60), "s");
  return `in ${Math.max(1, Math.floor(seconds))} s`;
}

function countDown(element, end) {
  element.textContent = leftWords((end - Date.now()) / 1000);
  if (element.isConnected && Date.now() < end) setTimeout(countDown, 1000, element, end);
}

function tell(part) {
  for (const element of part.querySelectorAll("[data-left]")) countDown(element, Date.now() + 1000 * element.dataset.left);
  for (const time of part.querySelectorAll("time[data-clock]")) {
    time.removeAttribute("data-clock");
    if (isElsewhere(time)) time.append(` (${CLOCK.format(new Date(time.dateTime))} your time)`);
  }
}

tell(document);
document.addEventListener("live:changed", (event) => tell(event.target));
