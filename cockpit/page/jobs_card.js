// The work that is under way in the cluster, whoever has asked for it.
import { h } from './dom.js';
import { cancelMigration, undrain } from './operations.js';
import { card, cell, failureOf, nameCell, table } from './widgets.js';
import { timeText } from './wording.js';

/** @typedef {import('./controls.js').Controls} Controls */

/**
 * @param {ListedJob} job
 * @param {Controls} controls
 */
function jobRow(job, controls) {
  const { id, resource, goal, state, from, to, user, time_ms: ms, reason } = job;
  const route = resource ? [from && `from ${from}`, to && `to ${to}`] : [];
  const origin = [user || 'ha-xvm', ms > 0 && timeText(ms), reason];
  return h('tr', { key: `${id}/${resource || from}` },
    nameCell(resource || from),
    cell([goal, ...route].filter(Boolean).join(' ')),
    cell(state),
    h('td', { class: 'prose' }, origin.filter(Boolean).join(', ')),
    cell(controls.buttons([resource ? to !== '' && cancelMigration(resource) : undrain(from)])));
}

/**
 * @param {import('./cluster.js').Cluster} cluster
 * @param {Controls} controls
 */
export function jobsCard({ jobs }, controls) {
  const rows = (jobs.data?.jobs ?? []).map((job) => jobRow(job, controls));
  return rows.length > 0 && card({ id: 'jobs', title: 'Jobs' },
    failureOf(jobs), table(['Of', 'Job', 'State', 'Requested by', ''], rows));
}
