// Scrolls the current tab into view in tab bars that are too wide for the screen.
document.querySelectorAll(".tabs [aria-current]").forEach((tab) => {
  const bar = tab.closest(".tabs");
  const tabRect = tab.getBoundingClientRect();
  const barRect = bar.getBoundingClientRect();
  if (tabRect.right > barRect.right || tabRect.left < barRect.left) bar.scrollLeft += tabRect.left - barRect.left - (barRect.width - tabRect.width) / 2;
});
