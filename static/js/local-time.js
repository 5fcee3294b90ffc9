// Local times and countdowns.
//
// If the visitor's time zone differs from the site's, the local time is appended to elements like this:
//     <time datetime="2026-12-24T18:00:00+00:00" data-clock>Thursday 24 December, 18:00 UTC</time>
//
// An element with data-left="SECONDS" shows a countdown, which is correct even if the visitor's clock is not.
const OFFSET = /([+-])(\d\d):?(\d\d)$/;
const TIME_FORMAT = new Intl.DateTimeFormat("en-GB", { weekday: "long", hour: "2-digit", minute: "2-digit" });

function isInOtherZone(time) {
  const [, sign, hours, minutes] = OFFSET.exec(time.dateTime) ?? ["", "+", 0, 0];
  const offsetMinutes = (sign === "-" ? -1 : 1) * (60 * Number(hours) + Number(minutes));
  return offsetMinutes !== -new Date(time.dateTime).getTimezoneOffset();
}

// Format a duration in two units, omitting the smaller unit if it is zero: "in 4 days 3 h", "in 4 days".
function inTwoUnits(large, largeUnit, small, smallUnit) {
  return `in ${large} ${largeUnit}${small ? ` ${small} ${smallUnit}` : ""}`;
}

function formatTimeLeft(seconds) {
  const [days, hours, minutes] = [seconds / 86400, seconds / 3600, seconds / 60].map(Math.floor);
  if (seconds <= 0) return "closed";
  if (days >= 2) return inTwoUnits(days, "days", hours % 24, "h");
  if (hours) return inTwoUnits(hours, "h", minutes % 60, "min");
  if (minutes) return inTwoUnits(minutes, "min", Math.floor(seconds % 60), "s");
  return `in ${Math.max(1, Math.floor(seconds))} s`;
}

function countDown(element, end) {
  element.textContent = formatTimeLeft((end - Date.now()) / 1000);
  if (element.isConnected && Date.now() < end) setTimeout(countDown, 1000, element, end);
}

function localiseTimes(root) {
  for (const element of root.querySelectorAll("[data-left]")) countDown(element, Date.now() + 1000 * element.dataset.left);
  for (const time of root.querySelectorAll("time[data-clock]")) {
    time.removeAttribute("data-clock");
    if (isInOtherZone(time)) time.append(` (${TIME_FORMAT.format(new Date(time.dateTime))} your time)`);
  }
}

localiseTimes(document);
document.addEventListener("live:changed", (event) => localiseTimes(event.target));
