// The one filter of all views.
import { h, repaint } from './dom.js';

/** @type {string[]} */
let words = [];

/**
 * Whether each word of the filter is in one of the texts.
 * @param {string[]} texts
 */
export function passes(...texts) {
  const all = words.length > 0 ? texts.join(' ').toLowerCase() : '';
  return words.every((word) => all.includes(word));
}

/** @param {Event} event */
function input(event) {
  words = /** @type {HTMLInputElement} */ (event.target).value.toLowerCase().match(/\S+/g) ?? [];
  repaint();
}

export const filterField = () =>
  h('input', { type: 'search', placeholder: 'Filter', 'aria-label': 'Filter', on: { input } });
