// The button with three dots, and its list of further actions. At most one is open.
import { h, repaint } from './dom.js';

/** @type {{name: string, toggle: HTMLElement, style: Record<string, string>} | null} */
let opened = null;

function close() {
  if (!opened) return;
  // A dialog returns the focus to where it was, and the items will be gone by then.
  const { toggle } = opened;
  if (toggle.parentElement?.contains(document.activeElement)) toggle.focus({ preventScroll: true });
  opened = null;
  repaint();
}

/**
 * The list is placed in the window, because a table that scrolls would cut it off.
 * @param {string} name
 * @param {HTMLElement} toggle
 */
function open(name, toggle) {
  const { top, bottom, right } = toggle.getBoundingClientRect();
  const [side, distance] = top > innerHeight / 2 ? ['bottom', innerHeight - top] : ['top', bottom];
  const left = `max(0px, ${right}px - var(--width))`;
  opened = { name, toggle, style: { [side]: `${distance}px`, left } };
  repaint();
}

/** @param {KeyboardEvent} event */
function navigate(event) {
  if (event.key === 'Escape') close();
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (!opened || !step) return;
  event.preventDefault();
  const buttons = [...opened.toggle.parentElement?.querySelectorAll('button') ?? []];
  const at = buttons.findIndex((button) => button === document.activeElement);
  buttons.at((at + step) % buttons.length)?.focus();
}

for (const type of ['pointerdown', 'focusin', 'wheel']) {
  addEventListener(type, ({ target }) =>
    (target instanceof Node && opened?.toggle.parentElement?.contains(target)) || close());
}
addEventListener('keydown', navigate);
addEventListener('resize', close);
addEventListener('hashchange', close);

/**
 * @param {string} name unique on the page
 * @param {() => import('./dom.js').Child[]} items buttons
 */
export function menu(name, items) {
  const isOpen = opened?.name === name;
  /** @param {Event} event */
  const click = (event) =>
    isOpen ? close() : open(name, /** @type {HTMLElement} */ (event.currentTarget));
  const state = { 'aria-label': name, 'aria-expanded': String(isOpen) };
  return h('div', { key: 'menu', class: 'menu' },
    h('button', { type: 'button', on: { click }, ...state }),
    isOpen && h('div', { style: opened?.style }, items()));
}

export { close as closeMenu };
