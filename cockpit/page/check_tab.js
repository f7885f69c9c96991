// The table and the findings of xvm check.
import { h, repaint } from './dom.js';
import { passes } from './filter.js';
import { Poll } from './poll.js';
import {
  button, card, cell, checkbox, empty, failureOf, guestCell, label, table, waiting,
} from './widgets.js';
import { counted, fateText, someOf, timeText } from './wording.js';
import { xvm } from './xvm.js';

/** @typedef {import('./widgets.js').Tone} Tone */

/** @type {Map<string, [Tone, string]>} */
const readiness = new Map([
  ['runs', ['info', 'runs']],
  ['ready', ['success', 'ok']],
  ['blocked', ['danger', 'cannot start']],
  ['unknown', ['warning', 'unknown']],
]);

/** @type {Map<string, Tone>} */
const severities = new Map([
  ['data-loss', 'danger'],
  ['error', 'danger'],
  ['unknown', 'warning'],
  ['warning', 'warning'],
  ['note', 'info'],
]);

/**
 * @param {GuestOutlook} guest
 * @param {string[]} nodes
 */
function outlookRow(guest, nodes) {
  const states = new Map(guest.nodes.map(({ node, state }) => [node, state]));
  const cells = nodes.map((node) => {
    const state = states.get(node) ?? 'excluded';
    const [tone, text] = readiness.get(state) ?? ['idle', state];
    return cell(state === 'excluded' ? '–' : label(tone, text));
  });
  const { migrates_live: live } = guest;
  return h('tr', { key: guest.resource },
    guestCell(guest.resource, guest.guest),
    cells,
    cell(guest.recovers === 'no' ? label('danger', fateText(guest)) : fateText(guest)),
    cell(live === null ? (guest.runs_on ? 'unknown' : '–') : live ? 'yes' : 'no'));
}

/**
 * What is the same for many guests is said once.
 * @param {CheckFinding[]} findings
 */
function findingRows(findings) {
  /** @type {Map<string, CheckFinding & {resources: string[]}>} */
  const groups = new Map();
  for (const finding of findings) {
    const key = JSON.stringify([finding.severity, finding.node, finding.text, finding.fix]);
    const group = groups.get(key) ?? { ...finding, resources: [] };
    if (finding.resource) group.resources.push(finding.resource);
    groups.set(key, group);
  }
  return [...groups].map(([key, { severity, resources, node, text, fix }]) => {
    const subject = [someOf(resources), node].filter(Boolean).join(' on ') || 'cluster';
    return h('tr', { key },
      cell(label(severities.get(severity) ?? 'idle', severity)),
      h('th', { scope: 'row', title: resources.join(', ') }, subject),
      h('td', { class: 'prose' }, text, fix && h('code', {}, fix)));
  });
}

/** @param {CheckReport} report */
function verdictOf({ guests }) {
  const enabled = guests.filter(({ recovers }) => recovers !== 'disabled').length;
  const safe = guests.filter(({ recovers }) => recovers === 'yes').length;
  if (enabled === 0) return 'No enabled guest is protected.';
  return `${safe} of ${enabled} enabled guests would recover from the failure of any one node.`;
}

/** @param {CheckReport} report */
function rehearsalOf({ rehearsed = '', not_rehearsed: missing = [] }) {
  if (!rehearsed) return 'Not rehearsed.';
  const others = missing.length > 0 ? ` Not rehearsed: ${someOf(missing)}.` : '';
  return `Oldest rehearsal: ${timeText(Date.parse(rehearsed))}.${others}`;
}

export class CheckTab {
  #rehearses = false;
  #showsAdvice = false;

  /** @type {Poll<CheckReport>} */
  poll = new Poll(async () => {
    // A rehearsal has timeouts of its own, and something to clean up.
    const answer = await (this.#rehearses ? xvm(['check', '--rehearse']) : xvm(['check'], [], 6e5));
    this.#rehearses = false;
    return answer;
  });

  view() {
    const { data: report, isBusy, timeMs } = this.poll;
    /** @type {(text: string, rehearses: boolean) => import('./dom.js').View} */
    const run = (text, rehearses) => button(text, () => {
      this.#rehearses = rehearses;
      this.poll.expire();
    }, { isOff: isBusy });
    const tools = [run('Check again', false), run('Rehearse', true)];
    const title = 'If one node failed now';
    const checked = report && `Checked on ${report.asked_on}, ${timeText(timeMs)}.`;
    return [
      failureOf(this.poll),
      card({ id: 'verdict', title, tools },
        report && h('p', {}, verdictOf(report)),
        report && h('p', { class: 'note' }, `${checked} ${rehearsalOf(report)}`),
        report?.asked_services === false && h('p', { class: 'note' },
          `File permissions and outgoing connections were checked on ${report.asked_on} only.`),
        isBusy && waiting(this.#rehearses ? 'Rehearsing…' : 'Checking…')),
      report && this.#findings(report),
      report && this.#outlooks(report),
    ];
  }

  /** @param {CheckReport} report */
  #findings({ findings, guests }) {
    const names = new Map(guests.map(({ resource, guest }) => [resource, guest]));
    const rows = findingRows(findings.filter(({ severity, resource, node, text }) =>
      (this.#showsAdvice || severity !== 'advice') &&
      passes(severity, resource, names.get(resource) ?? '', node, text)));
    const advice = findings.filter(({ severity }) => severity === 'advice');
    const hasProblems = findings.length > advice.length;
    const toggle = () => {
      this.#showsAdvice = !this.#showsAdvice;
      repaint();
    };
    const offer = `Show ${counted(findingRows(advice).length, 'recommendation')}`;
    const tools = [advice.length > 0 && checkbox(offer, this.#showsAdvice, toggle)];
    return card({ id: 'findings', title: 'Findings', tools },
      rows.length > 0
        ? table(['Severity', 'Concerns', 'Finding'], rows)
        : empty(hasProblems ? 'No finding matches the filter.' : 'No problem found.'));
  }

  /** @param {CheckReport} report */
  #outlooks({ guests, nodes }) {
    const rank = (/** @type {GuestOutlook} */ guest) => ['unknown', 'no'].indexOf(guest.recovers);
    const rows = guests
      .filter((guest) => passes(guest.resource, guest.guest, guest.runs_on, fateText(guest)))
      .sort((a, b) => rank(b) - rank(a))
      .map((guest) => outlookRow(guest, nodes));
    return guests.length > 0 && card({ id: 'outlooks', title: 'Guests' },
      rows.length > 0
        ? table(['Resource', ...nodes, 'After a node failure', 'Live migration'], rows)
        : empty('No guest matches the filter.'));
  }
}
