// A button that ticks all boxes with the name in `data-tick-all`, or none if all are ticked.
const button = document.querySelector("[data-tick-all]");
const boxes = [...document.getElementsByName(button.dataset.tickAll)];

button.hidden = false;
button.addEventListener("click", () => {
  const isTicked = !boxes.every((box) => box.checked);
  for (const box of boxes) box.checked = isTicked;
});
