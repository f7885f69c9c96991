// Nodes and guests at a glance, with their buttons.
import { isUnreachable, nodesOf } from './cluster_state.js';
import { h } from './dom.js';
import { passes } from './filter.js';
import { drain, migrate, start, stop, undrain } from './operations.js';
import {
  button, card, cell, empty, failureOf, label, nameCell, notice, table, waiting,
} from './widgets.js';
import { counted } from './wording.js';

/**
 * @typedef {import('./cluster_state.js').Guest} Guest
 *
 * @typedef {object} Controls
 * @property {(operation: import('./operations.js').Operation) => void} propose
 * @property {(subject: string) => boolean} isBusy
 */

/**
 * @param {Controls} controls
 * @param {(import('./operations.js').Operation | false)[]} operations
 */
function buttons({ propose, isBusy }, ...operations) {
  const offered = operations.filter((operation) => operation !== false);
  return h('div', { class: 'buttons' }, offered.map((operation, i) => {
    const { verb, subject } = operation;
    // Counted from the right, so that Start takes over the focus of Stop.
    const key = `${offered.length - i}`;
    const name = `${verb} ${subject}`;
    return button(verb, () => propose(operation), { key, name, isOff: isBusy(subject) });
  }));
}

/**
 * @param {import('./cluster_state.js').ClusterNode} node
 * @param {Controls} controls
 */
function nodeTile({ name, seen, guests }, controls) {
  const isSilent = isUnreachable(seen);
  const facts = [!isSilent && counted(guests, 'guest'), seen.version && `ha-xvm ${seen.version}`];
  return h('li', { key: name },
    h('h3', {}, name),
    h('div', { class: 'labels' },
      seen.member === false && label('danger', 'offline'),
      seen.member !== false && isSilent && label('warning', 'not answering'),
      seen.member && !isSilent && !seen.standby && label('success', 'online'),
      seen.draining && label('info', 'draining'),
      seen.standby && label('info', 'standby')),
    h('span', { class: 'note' }, facts.filter(Boolean).join(', ')),
    buttons(controls, (!seen.standby || guests > 0) && drain(name),
      (seen.standby || seen.draining === true) && undrain(name)),
    isSilent && h('small', { class: 'problem' }, seen.trouble));
}

/**
 * @param {Guest} guest
 * @param {Controls} controls
 */
function guestRow(guest, controls) {
  const { resource, state, tone, tags, nodes, problems, situation } = guest;
  const isActive = nodes.length > 0;
  const isDisabled = situation.order === 'disabled';
  const needsStart = !isActive || isDisabled || situation.nodes.some(({ banned }) => banned);
  return h('tr', { key: resource },
    nameCell(resource, situation.domain),
    cell(h('div', { class: 'labels' }, label(tone, state), tags.map((tag) => label('idle', tag)))),
    h('td', { class: 'word' }, nodes.join(', ')),
    h('td', { class: 'prose' },
      [situation.copy, ...problems].map((line) => line && h('div', {}, line))),
    cell(buttons(controls,
      isActive && situation.nodes.length > nodes.length && migrate(guest),
      needsStart && start(resource),
      !isDisabled && stop(resource))));
}

/** @param {Guest[]} guests */
function summaryOf(guests) {
  /** @type {Map<string, number>} */
  const states = new Map();
  for (const { state } of guests) states.set(state, (states.get(state) ?? 0) + 1);
  const troubled = guests.filter(({ problems }) => problems.length > 0).length;
  const attention = `; ${troubled} ${troubled === 1 ? 'needs' : 'need'} attention`;
  const counts = [...states].sort().map(([state, count]) => `${count} ${state}`);
  return counts.join(', ') + (troubled > 0 ? attention : '');
}

/**
 * @param {import('./poll.js').Poll<Situation[]>} status
 * @param {Guest[]} guests
 * @param {Controls} controls
 */
export function overview(status, guests, controls) {
  if (!status.data) return [failureOf(status) || waiting('Asking the nodes…')];
  const rows = guests
    .filter(({ resource, situation, state, tags, nodes, problems }) =>
      passes(resource, situation.domain, state, ...tags, ...nodes, ...problems))
    .map((guest) => guestRow(guest, controls));
  const nodes = nodesOf(guests);
  const isAlone = nodes.length > 0 && !guests.some(({ situation }) => situation.cluster);
  const shown = rows.length < guests.length ? ` (${rows.length} shown)` : '';
  return [
    failureOf(status),
    isAlone && notice('warning', 'No cluster manager answers on this node.'),
    card({ id: 'nodes', title: 'Nodes' },
      h('ul', { class: 'tiles' }, nodes.map((node) => nodeTile(node, controls)))),
    card({ id: 'guests', title: 'Guests', note: summaryOf(guests) + shown },
      rows.length > 0
        ? table(['Resource', 'State', 'Node', 'Details', ''], rows)
        : empty(guests.length > 0 ? 'No guest matches the filter.' : 'No guest is protected.')),
  ];
}
