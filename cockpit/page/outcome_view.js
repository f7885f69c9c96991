// What an operation would do, and what it has done.
import { h } from './dom.js';
import { cell, nameCell, table } from './widgets.js';

/** @param {LeavingGuest} guest */
function fateOf({ how, from, to, lacks, paused }) {
  if (how === 'moves' && lacks.length > 0) return `fails to migrate to ${to}`;
  if (how === 'moves') return `migrates to ${to} while it ${paused ? 'is paused' : 'runs'}`;
  if (how === 'boots') return `is shut down, and boots on ${to}`;
  if (how === 'ends') return 'is shut down, and stays off';
  return how === 'stays' ? `keeps running on ${from}` : how;
}

/** @param {LeavingGuest} guest */
function leavingRow(guest) {
  const { resource, because, lacks, warning } = guest;
  const warnings = [lacks.length > 0 && `it cannot run there: ${lacks.join('; ')}`, warning];
  return h('tr', {},
    nameCell(resource),
    cell(fateOf(guest), because && `: ${because}`,
      warnings.map((line) => line && h('small', { class: 'problem' }, line))));
}

/** @param {Outcome['planned'][number]} planned */
export function actionText({ action, node }) {
  // Pacemaker's word hides that a guest would reboot.
  if (action === 'move') return `stop, then start on ${node}`;
  return node ? `${action} ${action === 'migrate' ? 'to' : 'on'} ${node}` : action;
}

/**
 * Pacemaker numbers the instances of a clone.
 * @param {string} id
 */
const resourceCell = (id) =>
  nameCell(id.replace(/:\d+$/, ''), /:\d+$/.test(id) ? 'on one node' : '');

/**
 * @param {Outcome | null} dryRun
 * @param {LeavePlan | null} leaving says more about the guests of a node than the dry run
 */
export function planView(dryRun, leaving) {
  if (dryRun?.text) return h('pre', {}, dryRun.text);
  const isSmooth = (/** @type {LeavingGuest} */ { how, lacks, warning }) =>
    Number(how === 'moves' && lacks.length === 0 && !warning);
  const guests = [...(leaving?.guests ?? [])].sort((a, b) => isSmooth(a) - isSmooth(b));
  const told = new Set(guests.map(({ resource }) => resource));
  const rows = [
    ...guests.map(leavingRow),
    ...(dryRun?.planned ?? []).filter(({ resource }) => !told.has(resource)).map((planned) =>
      h('tr', {}, resourceCell(planned.resource), cell(actionText(planned)))),
  ];
  const slow = (dryRun?.planned ?? []).filter((one) => one.in_transition);
  return rows.length > 0 && h('div', {}, table(['Resource', 'Plan'], rows), slow.length > 0 &&
    h('p', {}, `Recoveries wait until Pacemaker is done with ${
      slow.map(({ resource }) => resource).join(', ')}.`));
}

/**
 * Problems first.
 * @param {Outcome} outcome
 */
export function outcomeLines({ resources, warnings }) {
  /** @param {Outcome['resources'][number]} told */
  const line = ({ resource, state, node, problem }) =>
    `${resource}: ${state}${node && ` on ${node}`}${problem && `: ${problem}`}`;
  return [
    ...resources.filter(({ problem }) => problem).map(line),
    ...warnings.map((warning) => `Warning: ${warning}`),
    ...resources.filter(({ problem }) => !problem).map(line),
  ];
}
