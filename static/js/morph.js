// In-place DOM updates. Elements that still exist are kept, and with them the focus, the scroll position and a
// screen reader's position.
//
// An element is identified by its id, data-key or data-team, and a table cell by the data-team of its column.
// Other nodes are matched in order.
const keys = new WeakMap();

function columnOf(element) {
  return element.localName === "td" ? element.closest("table").rows[0].cells[element.cellIndex] : null;
}

function recordKeys(root) {
  for (const element of root.querySelectorAll("*")) {
    const key = element.getAttribute("id") ?? element.dataset.key ?? element.dataset.team ?? columnOf(element)?.dataset.team;
    keys.set(element, key);
  }
}

const identity = (node) => `${node.nodeName} ${keys.get(node) ?? ""}`;

function copyAttributes(element, fresh) {
  for (const name of element.getAttributeNames()) if (!fresh.hasAttribute(name)) element.removeAttribute(name);
  for (const { name, value } of fresh.attributes) if (element.getAttribute(name) !== value) element.setAttribute(name, value);
}

// Make `nodes` the children of `parent`. The node with the focus never moves, because it would lose the focus.
function arrange(parent, nodes) {
  const wanted = new Set(nodes);
  for (const node of [...parent.childNodes]) if (!wanted.has(node)) node.remove();
  let next = parent.firstChild;
  for (const node of nodes) {
    if (node === next || node.contains(document.activeElement)) next = node.nextSibling;
    else parent.insertBefore(node, next);
  }
}

function updateNode(node, fresh) {
  // sort.js keeps its buttons and the sort order in the table's head.
  if (node.isEqualNode(fresh) || node.matches?.("[data-sort] > thead")) return node;
  if (node.nodeType !== Node.ELEMENT_NODE) return Object.assign(node, { data: fresh.data });
  copyAttributes(node, fresh);
  const unused = new Map();
  for (const child of node.childNodes) {
    if (!unused.has(identity(child))) unused.set(identity(child), []);
    unused.get(identity(child)).push(child);
  }
  arrange(node, [...fresh.childNodes].map((child) => {
    const same = unused.get(identity(child))?.shift();
    return same ? updateNode(same, child) : child;
  }));
  return node;
}

// Change `element` so that it equals `fresh`, which may lose some of its nodes.
export function morph(element, fresh) {
  recordKeys(element);
  recordKeys(fresh);
  updateNode(element, fresh);
}
