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

/** @param {boolean} isUsed otherwise it is hidden, and keeps its words */
export const filterField = (isUsed) => h('input', {
  type: 'search', placeholder: 'Filter', 'aria-label': 'Filter', hidden: !isUsed, on: { input },
});
