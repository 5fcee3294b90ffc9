// Suggests the browser's time zone for a course that has none.
document.querySelector("[name=time_zone]").value ||= Intl.DateTimeFormat().resolvedOptions().timeZone;
