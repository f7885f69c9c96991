// The parts that all views are made of, after PatternFly's.
import { h } from './dom.js';
import { timeText } from './wording.js';

/**
 * @typedef {import('./dom.js').Child} Child
 * @typedef {'danger' | 'warning' | 'info' | 'success' | 'idle'} Tone
 */

/**
 * @param {Tone} tone
 * @param {string} text
 */
export const label = (tone, text) => h('span', { class: `label ${tone}` }, text);

/**
 * @param {Tone} tone
 * @param {string} line
 */
export const notice = (tone, line) =>
  line && h('p', { class: `alert ${tone}`, role: tone === 'danger' ? 'alert' : 'status' }, line);

/** @param {string} text */
export const waiting = (text) => h('p', { class: 'waiting', role: 'status' }, text);

/** @param {string} text */
export const empty = (text) => h('p', { class: 'empty' }, text);

/**
 * One that is off can still have the focus, so that the keyboard keeps its place.
 * @param {string} text
 * @param {() => void} press
 * @param {{kind?: string, isOff?: boolean, name?: string, key?: string}} options
 */
export function button(text, press, { kind = 'secondary', isOff = false, name, key } = {}) {
  const on = { click: () => isOff || press() };
  const state = { 'aria-label': name, 'aria-disabled': isOff && 'true' };
  return h('button', { type: 'button', class: kind, key, on, ...state }, text);
}

/**
 * @param {string} title
 * @param {[value: string, text: string][]} choices
 * @param {string} chosen
 * @param {(value: string) => void} choose
 */
export function select(title, choices, chosen, choose) {
  /** @param {Event} event */
  const change = (event) => choose(/** @type {HTMLSelectElement} */ (event.target).value);
  const options = choices.map(([value, text]) =>
    h('option', { key: value, value, selected: value === chosen }, text));
  return h('label', {}, title, h('select', { on: { change } }, options));
}

/**
 * @param {string} text
 * @param {boolean} checked
 * @param {() => void} change
 */
export const checkbox = (text, checked, change) =>
  h('label', {}, h('input', { type: 'checkbox', checked, on: { change } }), text);

/**
 * @param {{id: string, title: string, note?: string, tools?: Child[]}} head
 * @param {(Child | Child[])[]} body
 */
export const card = ({ id, title, note = '', tools = [] }, ...body) =>
  h('section', { key: id, id, class: 'card', 'aria-label': title },
    h('header', {},
      h('h2', {}, title), h('span', { class: 'note' }, note), h('div', { class: 'tools' }, tools)),
    ...body);

/**
 * @param {string[]} titles
 * @param {Child[]} rows
 */
export const table = (titles, rows) =>
  h('div', { class: 'table' },
    h('table', {},
      h('thead', {}, h('tr', {}, titles.map((title) => h('th', { scope: 'col' }, title)))),
      h('tbody', {}, rows)));

/** @param {(Child | Child[])[]} content */
export const cell = (...content) => h('td', {}, ...content);

/**
 * @param {string} name
 * @param {string} alias shown below it, if it differs
 */
export const nameCell = (name, alias = '') =>
  h('th', { scope: 'row' }, name, alias !== name && alias && h('small', {}, alias));

/**
 * The same, with a link to the guest's page.
 * @param {string} resource
 * @param {string} alias
 */
export const guestCell = (resource, alias = '') =>
  h('th', { scope: 'row' },
    h('a', { href: `#/guest/${encodeURIComponent(resource)}` }, resource),
    alias !== resource && alias && h('small', {}, alias));

/** @param {{tone: Tone, state: string, tags: string[]}} guest */
export const stateLabels = ({ tone, state, tags }) =>
  h('div', { class: 'labels' }, label(tone, state), tags.map((tag) => label('idle', tag)));

/** @param {import('./poll.js').Poll<unknown>} poll */
export function failureOf({ error, isStale, timeMs }) {
  return notice('danger', isStale ? `${error} (Shown: the state of ${timeText(timeMs)}.)` : error);
}
