// A line for each guest and node from the JSON of xvm status, which has facts but no summary. The
// words are those of its table (agent/status/status_table.cpp).
import { byName } from './wording.js';

/**
 * @typedef {object} Guest
 * @property {string} resource
 * @property {string} state
 * @property {import('./widgets.js').Tone} tone
 * @property {string[]} tags "edit pending", "unmanaged"
 * @property {string[]} nodes where it is active
 * @property {string[]} problems
 * @property {Situation} situation
 *
 * @typedef {object} ClusterNode
 * @property {string} name
 * @property {NodeSituation} seen
 * @property {number} guests
 */

/** @param {NodeSituation} node */
export const isUnreachable = (node) => node.asked && node.guest.activity === 'unknown';

/**
 * Without a connection, the cluster's word counts.
 * @param {NodeSituation} node
 */
function stateOn({ asked, online, guest: { activity } }) {
  if (!asked) return online ? 'running' : '';
  if (activity === 'unknown' || activity === 'inactive') return '';
  if (activity === 'paused' || activity === 'incomplete') return 'paused';
  return activity === 'crashed' || activity === 'dying' ? 'crashed' : 'running';
}

/**
 * A node that does not answer matters unless the claim leaves the guest to others.
 * @param {Situation} situation
 */
function mayRunUnseen({ nodes, claim: { trouble, claim } }) {
  if (!trouble && claim.state === 'released') return false;
  const isHeld = !trouble && claim.state === 'held' && !claim.resume_owed;
  return nodes.some((node) => isUnreachable(node) && (!isHeld || claim.owner === node.node));
}

/** @param {Situation} situation */
function stateOf(situation) {
  const { nodes, errors, copy, action, order } = situation;
  if (errors.length > 0) return 'misconfigured';
  const states = nodes.map(stateOn).filter(Boolean);
  const running = states.filter((state) => state === 'running').length;
  if (running > 1) return 'SPLIT BRAIN';
  // Pacemaker ends a migration with a stop on the source.
  const hasLeft = running === 1 && nodes.some((n) => n.online && n.guest.activity === 'inactive');
  if (copy || (action === 'stopping' && hasLeft)) return 'migrating';
  if (action) return action;
  if (states.length > 0) return running === 1 ? 'running' : states[0];
  if (mayRunUnseen(situation)) return 'unknown';
  return order === 'disabled' ? 'disabled' : 'stopped';
}

/**
 * @param {Situation} situation
 * @param {string} state
 * @param {boolean} hasProblems
 * @returns {Guest['tone']}
 */
function toneOf({ copy, action, order }, state, hasProblems) {
  if (state === 'SPLIT BRAIN' || state === 'misconfigured') return 'danger';
  const isChanging = Boolean(copy || action);
  const isMissing = order === 'serve' && state !== 'running';
  if (hasProblems) return isMissing && !isChanging ? 'danger' : 'warning';
  if (isChanging || isMissing) return 'info';
  return order === 'serve' ? 'success' : 'idle';
}

/**
 * @param {Situation} situation
 * @returns {Guest}
 */
function guestOf(situation) {
  const { resource, nodes, errors, remarks, order, held, pending } = situation;
  const state = stateOf(situation);
  // A silent node is named once, among the nodes.
  const silences = nodes.filter(isUnreachable).map(({ node, member, trouble }) =>
    `${node}: ${member === false ? 'offline or fenced; ' : ''}${trouble}`);
  const problems = [...errors, ...remarks.filter((remark) => !silences.includes(remark))];
  const tags = pending.length > 0 ? ['edit pending'] : [];
  if (order !== 'serve' && state !== 'disabled') tags.push(held ? 'held' : order);
  const tone = toneOf(situation, state, problems.length > 0);
  const active = nodes.filter(stateOn).map(({ node }) => node);
  return { resource, state, tone, tags, nodes: active, problems, situation };
}

/**
 * Problems first. The others keep their places while they start, stop and migrate.
 * @param {Situation[]} situations
 */
export function guestsOf(situations) {
  const rank = (/** @type {Guest} */ { tone, state }) =>
    tone === 'danger' ? 3 : tone === 'warning' ? 2 : Number(state === 'unknown');
  const guests = situations.map(guestOf);
  return guests.sort((a, b) => rank(b) - rank(a) || byName(a.resource, b.resource));
}

/** @param {Guest[]} guests */
export function nodesOf(guests) {
  /** @type {Map<string, ClusterNode>} */
  const nodes = new Map();
  for (const guest of guests) {
    for (const seen of guest.situation.nodes) {
      const node = nodes.get(seen.node) ?? { name: seen.node, seen, guests: 0 };
      if (isUnreachable(seen)) node.seen = seen;
      if (guest.nodes.includes(seen.node)) node.guests += 1;
      nodes.set(seen.node, node);
    }
  }
  return [...nodes.values()].sort((a, b) => byName(a.name, b.name));
}
