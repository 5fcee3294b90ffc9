// #move=236 in the address of the page.
const SHAPE = /^\d{1,6}$/;

export function moveInAddress() {
  const move = new URLSearchParams(window.location.hash.slice(1)).get("move");
  return SHAPE.test(move ?? "") ? Number(move) : null;
}

export function withMove(move) {
  const address = new URL(window.location.href);
  address.hash = `move=${move}`;
  return address.href;
}
