// The top of the overview: quorum, fencing, and whether the cluster survives the loss of a node.
import { h } from './dom.js';
import { fencingVerdict, quorumVerdict, survivalVerdict } from './verdicts.js';
import { clockText } from './wording.js';

/** @typedef {import('./verdicts.js').Verdict} Verdict */

/**
 * @param {string} id
 * @param {string} title
 * @param {Verdict} verdict
 * @param {number} [timeMs] of the check that it comes from
 * @param {string} [link] to the failover check
 */
const tile = (id, title, [tone, word, detail], timeMs, link) =>
  h('section', { id, class: `card verdict ${tone}`, 'aria-label': title },
    h('div', { class: 'note' }, title, link && h('a', { href: '#/check' }, link)),
    h('strong', {}, word),
    h('small', {}, detail, Boolean(timeMs) && tone !== 'idle' &&
      h('span', { class: 'note age' }, `As of ${clockText(timeMs ?? 0)}`)));

/** @param {import('./cluster.js').Cluster} cluster */
export function clusterSummary({ status, check, nodes }) {
  const report = check.isStale ? null : check.data;
  const isBlind = status.isStale;
  /** @type {Verdict} */
  const unknown = ['idle', 'Unknown', ''];
  /** @type {Verdict} */
  const checking = ['idle', 'Checking…', ''];
  const fencing = fencingVerdict(report, nodes);
  /** @type {Verdict} */
  let survival = ['idle', 'Unknown', check.error];
  if (report && !check.error) survival = survivalVerdict(report);
  // The answer from before a node has failed must not pass for the present one.
  if (check.isOutdated) survival = ['idle', 'Checking…', survival[2] && `Before: ${survival[2]}`];
  const isUnchecked = check.isOutdated && ['idle', 'success'].includes(fencing[0]);
  const which = nodes.some(({ tone }) => tone === 'danger') ? 'another' : 'one';
  const hasFindings = report?.findings.some((f) => !['note', 'advice'].includes(f.severity));
  return h('div', { key: 'summary', id: 'summary' },
    tile('quorum', 'Quorum', isBlind ? unknown : quorumVerdict(status.data ?? [], nodes)),
    tile('fencing', 'Fencing',
      isBlind ? unknown : isUnchecked ? checking : fencing, check.timeMs),
    tile('survival', `If ${which} node fails`, isBlind ? unknown : survival, check.timeMs,
      hasFindings ? 'View findings' : 'Details'));
}
