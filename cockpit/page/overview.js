// The cluster, its nodes and its guests at a glance.
import { summaryOf } from './cluster_state.js';
import { clusterSummary } from './cluster_summary.js';
import { h } from './dom.js';
import { passes } from './filter.js';
import { jobsCard } from './jobs_card.js';
import { nodesCard } from './nodes_card.js';
import { maintenance, protect } from './operations.js';
import {
  card, cell, empty, failureOf, guestCell, nameCell, notice, stateLabels, table, waiting,
} from './widgets.js';

/**
 * @typedef {import('./cluster.js').Cluster} Cluster
 * @typedef {import('./controls.js').Controls} Controls
 */

/**
 * @param {import('./cluster_state.js').Guest} guest
 * @param {Controls} controls
 */
function guestRow(guest, controls) {
  const { resource, nodes, problems, situation } = guest;
  return h('tr', { key: resource },
    guestCell(resource, situation.domain),
    cell(stateLabels(guest)),
    h('td', { class: 'word' }, nodes.join(', ')),
    h('td', { class: 'prose' },
      [situation.copy, ...problems].map((line) => line && h('div', {}, line))),
    cell(controls.ofGuest(guest)));
}

/**
 * @param {Cluster} cluster
 * @param {Controls} controls
 */
function guestsCard({ guests }, controls) {
  const rows = guests
    .filter(({ resource, situation, state, tags, nodes, problems }) =>
      passes(resource, situation.domain, state, ...tags, ...nodes, ...problems))
    .map((guest) => guestRow(guest, controls));
  const shown = rows.length < guests.length ? ` (${rows.length} shown)` : '';
  const forAll = guests.length > 0 ? [maintenance('on'), maintenance('off')] : [];
  const tools = [controls.buttons([protect()], forAll)];
  return card({ id: 'guests', title: 'Guests', note: summaryOf(guests) + shown, tools },
    rows.length > 0
      ? table(['Resource', 'State', 'Node', 'Details', ''], rows)
      : empty(guests.length > 0 ? 'No guest matches the filter.' : 'No guest is protected.'));
}

/**
 * @param {Cluster} cluster
 * @param {Controls} controls
 */
function unprotectedCard({ check, guests }, controls) {
  // The status is newer than the check.
  const known = new Set(guests.map(({ situation }) => situation.domain));
  const rows = (check.data?.unprotected ?? [])
    .filter(({ guest, node }) => !known.has(guest) && passes(guest, node, 'unprotected'))
    .map(({ guest, node }) => h('tr', { key: `${node}/${guest}` },
      nameCell(guest), cell(node), cell(controls.buttons([protect(guest)]))));
  const note = 'They run, but nothing restarts them after a failure.';
  return rows.length > 0 && card({ id: 'unprotected', title: 'Unprotected guests', note },
    table(['Guest', 'Node', ''], rows));
}

/**
 * @param {Cluster} cluster
 * @param {Controls} controls
 */
export function overview(cluster, controls) {
  const { status } = cluster;
  if (!status.data) return [failureOf(status) || waiting('Asking the nodes…')];
  const asked = status.data.filter(({ nodes }) => nodes.length > 0);
  const isAlone = asked.length > 0 && !asked.some((situation) => situation.cluster);
  return [
    failureOf(status),
    isAlone && notice('warning', 'No cluster manager answers on this node.'),
    clusterSummary(cluster),
    nodesCard(cluster, controls),
    jobsCard(cluster, controls),
    guestsCard(cluster, controls),
    unprotectedCard(cluster, controls),
  ];
}
