// Reads and writes the move number in the URL fragment, as in #move=236.
const MOVE_PATTERN = /^\d{1,6}$/;

export function moveFromHash() {
  const move = new URLSearchParams(window.location.hash.slice(1)).get("move");
  return MOVE_PATTERN.test(move ?? "") ? Number(move) : null;
}

export function urlWithMove(move) {
  const url = new URL(window.location.href);
  url.hash = `move=${move}`;
  return url.href;
}
