// The fields and options of an order, in its dialog.
import { h } from './dom.js';
import { checkbox, select } from './widgets.js';
import { optionTexts } from './wording.js';

/**
 * @typedef {import('./order.js').Order} Order
 * @typedef {(order: Order, isTyping?: boolean) => void} Choose
 */

/**
 * @param {import('./operations.js').Field} field
 * @param {Order} order
 * @param {Choose} choose
 */
function fieldView({ name, title, choices, isMultiple, hint }, order, choose) {
  const value = order.values[name];
  if (!choices) {
    /** @param {Event} event */
    const input = (event) =>
      choose(order.withValue(name, /** @type {HTMLInputElement} */ (event.target).value), true);
    return h('label', {}, title,
      h('input', { type: 'text', value, spellcheck: 'false', on: { input } }),
      h('small', { class: 'note' }, hint));
  }
  if (!isMultiple) return select(title, choices, value, (to) => choose(order.withValue(name, to)));
  const chosen = value.split('\n');
  /** @param {string} toggled */
  const toggle = (toggled) => choose(order.withValue(name, choices.map(([one]) => one)
    .filter((one) => chosen.includes(one) !== (one === toggled)).join('\n')));
  return h('div', { role: 'group', 'aria-label': title }, title, h('div', { class: 'several' },
    choices.map(([one, text]) => checkbox(text, chosen.includes(one), () => toggle(one)))));
}

/**
 * @param {Order} order
 * @param {string} refusal
 * @param {Choose} choose
 */
export const orderForm = (order, refusal, choose) =>
  h('div', { class: 'choices' },
    order.fields.map((field) =>
      h('div', { key: field.name, id: `field-${field.name}`, class: 'field' },
        fieldView(field, order, choose))),
    order.offeredOptions(refusal).map((option) =>
      checkbox(optionTexts.get(option) ?? option, order.options.includes(option), () =>
        choose(order.withToggled(option)))));
