// A line for each guest and node from the JSON of xvm status. A guest's state and problems are
// xvm's own, so that the counts agree. They are derived here only for an xvm that has no such keys.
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
 * @property {string} state
 * @property {import('./widgets.js').Tone} tone
 * @property {string[]} tags "standby", where the state says something graver
 * @property {number | null} guests null: it does not tell
 * @property {string} version
 * @property {string[]} faults
 * @property {NodeCapacity[]} memory
 * @property {boolean} isMember
 * @property {boolean} canDrain
 * @property {boolean} canUndrain
 */

/** @param {NodeSituation} node */
const isUnreachable = (node) => node.asked && node.guest.activity === 'unknown';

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

/** @param {NodeSituation} node */
const faultsOf = ({ faults = [] }) => faults.filter((one) => !one.resource).map(({ text }) => text);

/**
 * Without what is shown at a node.
 * @param {Situation} situation
 */
function problemsOf({ nodes, errors, remarks }) {
  /** @type {(node: NodeSituation, remark: string) => boolean} */
  const isAbout = (node, remark) => remark.startsWith(`${node.node}: `) &&
    [...faultsOf(node), isUnreachable(node) && node.trouble]
      .some((text) => text && remark.endsWith(text));
  return [...errors, ...remarks.filter((remark) => !nodes.some((node) => isAbout(node, remark)))];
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
  const { resource, nodes, order, held, pending = [] } = situation;
  const { state = stateOf(situation), problems = problemsOf(situation) } = situation;
  const tags = pending.length > 0 ? ['edit pending'] : [];
  if (order !== 'serve' && state !== 'disabled') tags.push(held ? 'held' : order);
  const tone = toneOf(situation, state, problems.length > 0);
  const active = nodes.filter(stateOn).map(({ node }) => node);
  return { resource, state, tone, tags, nodes: active, problems, situation };
}

/**
 * Problems first. The others keep their places while they start, stop and migrate.
 * @param {Situation[]} situations
 * @param {(guest: Guest) => Guest} shown
 */
export function guestsOf(situations, shown = (guest) => guest) {
  const rank = (/** @type {Guest} */ { tone, state }) =>
    tone === 'danger' ? 3 : tone === 'warning' ? 2 : Number(state === 'unknown');
  const guests = situations.map(guestOf).map((guest) => shown(guest));
  return guests.sort((a, b) => rank(b) - rank(a) || byName(a.resource, b.resource));
}

/** @param {Guest[]} guests */
export function summaryOf(guests) {
  /** @type {Map<string, number>} */
  const states = new Map();
  for (const { state } of guests) states.set(state, (states.get(state) ?? 0) + 1);
  const troubled = guests.filter(({ problems }) => problems.length > 0).length;
  const attention = `; ${troubled} ${troubled === 1 ? 'needs' : 'need'} attention`;
  const counts = [...states].sort().map(([state, count]) => `${count} ${state}`);
  return counts.join(', ') + (troubled > 0 ? attention : '');
}

/**
 * @param {Partial<NodeSituation>} seen
 * @param {boolean} isSilent
 * @param {boolean} hasFaults
 * @returns {[ClusterNode['tone'], string]}
 */
function conditionOf(seen, isSilent, hasFaults) {
  if (seen.unclean) return ['danger', seen.failed_fencing ? 'fencing failed' : 'not fenced yet'];
  if (seen.member === false) return ['danger', 'offline'];
  if (seen.pending) return ['warning', 'pending'];
  if (isSilent) return ['warning', 'not answering'];
  if (hasFaults) return ['warning', 'unhealthy'];
  if (seen.standby || seen.draining) return ['info', seen.standby ? 'standby' : 'draining'];
  return seen.member ? ['success', 'online'] : ['idle', 'unknown'];
}

/**
 * @param {string} name
 * @param {NodeSituation[]} views one for each guest, which meets only some of the node's faults
 * @param {NodeCapacity[]} memory
 * @returns {ClusterNode}
 */
function nodeOf(name, views, memory) {
  const silent = views.find(isUnreachable);
  /** @type {Partial<NodeSituation>} */
  const seen = silent ?? views[0] ?? { member: memory[0].online };
  const faults = [...new Set(views.flatMap(faultsOf))];
  const [tone, state] = conditionOf(seen, Boolean(silent), faults.length > 0);
  const isLost = seen.member === false || seen.unclean === true;
  if (silent && !silent.faults?.some(({ fault }) => fault === 'hypervisor')) {
    faults.unshift(silent.trouble.replace(/libvirt \d+\/\d+: /, ''));
  }
  if (seen.pending) faults.unshift('Corosync runs, but Pacemaker has not joined.');
  // A dead node is silent some time before the cluster gives it up.
  const answers = !silent || !views.every(isUnreachable);
  const guests = silent ? null : views.filter(stateOn).length;
  const modes = [seen.draining ? 'draining' : '', seen.standby ? 'standby' : ''].filter(Boolean);
  return {
    name, state, tone, guests, faults,
    tags: modes.filter((mode) => mode !== state),
    version: seen.version ?? '',
    memory: isLost ? [] : memory,
    isMember: seen.member === true && !isLost,
    canDrain: answers && !isLost && !seen.pending && (!seen.standby || Boolean(guests)),
    canUndrain: modes.length > 0,
  };
}

/**
 * @param {Guest[]} guests
 * @param {NodeCapacity[]} memory it also names the nodes of a cluster without guests
 */
export function nodesOf(guests, memory = []) {
  const views = guests.flatMap(({ situation }) => situation.nodes);
  const names = new Set((views.length > 0 ? views : memory).map(({ node }) => node));
  return [...names].sort(byName).map((name) => {
    const isOwn = (/** @type {{node: string}} */ { node }) => node === name;
    return nodeOf(name, views.filter(isOwn), memory.filter(isOwn));
  });
}
