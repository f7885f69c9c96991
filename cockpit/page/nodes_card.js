// A tile for each node: its state, its memory and its faults.
import { h } from './dom.js';
import { drain, rebalance, switchCapacityOn, undrain } from './operations.js';
import { card, label } from './widgets.js';
import { counted, sizeText, timeText } from './wording.js';

/** @typedef {import('./controls.js').Controls} Controls */

/** @param {NodeCapacity} amounts */
function memoryBar({ pool, used_mib: used, capacity_mib: capacity }) {
  const title = pool === 'xvm-memory' ? 'Memory'
    : pool === 'xvm-all-memory' ? 'Memory with huge pages'
    : pool.replace('xvm-hugepages-', 'Huge pages, ');
  const share = capacity ? Math.min(used / capacity, 1) : 0;
  const whole = capacity === null ? 'an unknown amount' : sizeText(capacity);
  const about = 'What the protected guests need, of what the node has for them';
  return h('div', { class: 'memory', title: about },
    h('span', {}, title), h('span', {}, `${sizeText(used)} of ${whole}`),
    capacity !== null && h('div', { class: `bar ${share >= 0.9 ? 'warning' : 'info'}` },
      h('div', { style: { width: `${100 * share}%` } })));
}

/** @param {ListedNode} host */
function drainView({ state, drained_ms: ms, drained_by: user, reason, ...host }) {
  if (state !== 'standby' && state !== 'draining') return [];
  const since = `Drained ${timeText(ms)}${user && ` by ${user}`}${reason && `: ${reason}`}`;
  return [
    host.safe_to_reboot ? h('small', {}, label('success', 'safe to reboot'))
      : h('small', { class: 'problem' }, `Not safe to reboot: ${host.obstacles.join('; ')}`),
    ms > 0 && h('small', { class: 'note' }, since),
  ];
}

/**
 * @param {import('./cluster_state.js').ClusterNode} node
 * @param {ListedNode | undefined} host
 * @param {Controls} controls
 */
function nodeTile(node, host, controls) {
  const { name, state, tone, tags, guests, version, faults, memory } = node;
  // Its state has a label of its own.
  const others = (host?.problems ?? [])
    .filter(({ problem }) => !['node-offline', 'node-unclean'].includes(problem))
    .map(({ text }) => text.replace(`${name}: `, ''))
    .filter((text) => !faults.some((fault) => text.includes(fault) || fault.includes(text)));
  const facts = [guests !== null && counted(guests, 'guest'), version && `ha-xvm ${version}`];
  return h('li', { key: name, class: tone },
    h('h3', {}, name),
    h('div', { class: 'labels' }, label(tone, state), tags.map((tag) => label('info', tag))),
    h('span', { class: 'note' }, facts.filter(Boolean).join(', ')),
    controls.buttons([node.canDrain && drain(name), node.canUndrain && undrain(name)]),
    memory.map(memoryBar),
    host ? drainView(host) : [],
    [...faults, ...others].map((fault) => h('small', { class: 'problem' }, fault)));
}

/**
 * @param {import('./cluster.js').Cluster} cluster
 * @param {Controls} controls
 */
export function nodesCard({ nodes, guests, capacity, hosts, status }, controls) {
  const { data: report, error, isUnsupported } = capacity;
  const isOff = report?.on === false && guests.length > 0;
  const note = error && !isUnsupported ? `Cannot read their memory: ${error}`
    : isOff ? 'Capacity is off, so a failover can overfill a node.'
    : Number(report?.overcommit) > 1 ? `Memory counts ${report?.overcommit} times (overcommit).`
    : '';
  const tools = [controls.buttons([isOff && switchCapacityOn(), guests.length > 0 && rebalance()])];
  // An old answer is no promise.
  const listed = hosts.isOutdated || hosts.isStale || status.isStale ? [] : hosts.data?.nodes ?? [];
  return nodes.length > 0 && card({ id: 'nodes', title: 'Nodes', note, tools },
    h('ul', { class: 'tiles' }, nodes.map((node) =>
      nodeTile(node, listed.find(({ name }) => name === node.name), controls))));
}
