// Views describe elements with h(); render() changes only what differs, so that focus, selection
// and scroll positions outlive a poll. A string only ever becomes text, never markup.

/**
 * @typedef {object} Properties
 * @property {string} [key] identifies it among siblings that come, go or change places
 * @property {Record<string, string>} [style] set by script: Cockpit's policy forbids the attribute
 * @property {Record<string, (event: Event) => void>} [on] handlers, by type of event
 *
 * @typedef {Properties & Record<string, unknown>} Attributes
 * @typedef {{tag: string, attributes: Attributes, children: Child[]}} View
 * @typedef {View | string | false | null | undefined} Child
 */

/** @type {WeakMap<Node, Attributes>} */
const rendered = new WeakMap();

/**
 * @param {string} tag
 * @param {Attributes} attributes
 * @param {(Child | Child[])[]} children
 * @returns {View}
 */
export function h(tag, attributes = {}, ...children) {
  return { tag, attributes, children: children.flat() };
}

/** @param {Event} event */
function dispatch(event) {
  rendered.get(/** @type {Node} */ (event.currentTarget))?.on?.[event.type]?.(event);
}

/**
 * @param {HTMLElement} element
 * @param {Attributes} attributes
 */
function setAttributes(element, attributes) {
  const before = rendered.get(element) ?? {};
  const { on = {}, style = {} } = attributes;
  rendered.set(element, attributes);
  for (const type in on) element.addEventListener(type, dispatch);
  for (const name in { ...before.style, ...style }) {
    if (style[name] !== before.style?.[name]) element.style.setProperty(name, style[name] ?? '');
  }
  for (const name in { ...before, ...attributes }) {
    const value = attributes[name];
    if (value === before[name] || name === 'key' || name === 'on' || name === 'style') continue;
    if (value === false || value === undefined) element.removeAttribute(name);
    else element.setAttribute(name, value === true ? '' : String(value));
  }
  // After a click, the attribute no longer decides what a checkbox shows.
  if (element instanceof HTMLInputElement) element.checked = attributes.checked === true;
}

/** @type {WeakMap<Node, string>} */
const identities = new WeakMap();

/**
 * @param {HTMLElement} parent
 * @param {Child[]} children
 */
export function render(parent, children) {
  const unused = new Map([...parent.childNodes].map((node) => [identities.get(node), node]));
  const nodes = children.flatMap((child, position) => {
    if (!child) return [];
    const isText = typeof child === 'string';
    const identity = isText ? `${position}` : `${child.tag} ${child.attributes.key ?? position}`;
    const node = unused.get(identity) ?? (isText ? new Text() : document.createElement(child.tag));
    unused.delete(identity);
    identities.set(node, identity);
    if (isText) {
      if (node.nodeValue !== child) node.nodeValue = child;
    } else {
      setAttributes(/** @type {HTMLElement} */ (node), child.attributes);
      render(/** @type {HTMLElement} */ (node), child.children);
    }
    return [node];
  });
  arrange(parent, nodes);
}

/**
 * An element that is moved loses the focus, so the others move around the one that has it.
 * @param {HTMLElement} parent
 * @param {ChildNode[]} nodes
 */
function arrange(parent, nodes) {
  const present = [...parent.childNodes];
  if (present.length === nodes.length && present.every((node, i) => node === nodes[i])) return;
  const wanted = new Set(nodes);
  for (const node of present) if (!wanted.has(node)) node.remove();
  let next = parent.firstChild;
  for (const node of nodes) {
    if (node === next || node.contains(document.activeElement)) next = node.nextSibling;
    else parent.insertBefore(node, next);
  }
}

/** @type {(() => void) | undefined} */
let paint;
let isDue = false;

/** @param {() => void} painter renders the whole page from its state */
export function paintWith(painter) {
  paint = painter;
  repaint();
}

export function repaint() {
  if (isDue) return;
  isDue = true;
  queueMicrotask(() => {
    isDue = false;
    paint?.();
  });
}
