// The five operations, as command lines of xvm. Whether one is allowed is for xvm to say.

/**
 * @typedef {object} Operation
 * @property {'migrate' | 'start' | 'stop' | 'drain' | 'undrain'} command
 * @property {string} verb on its button
 * @property {string} subject a resource, or a node
 * @property {string} about
 * @property {[option: string, text: string][]} [options]
 * @property {[node: string, text: string][]} [targets]
 * @property {boolean} [isDisruptive]
 *
 * @typedef {object} Order an operation, and what was chosen for it
 * @property {Operation} operation
 * @property {string} target
 * @property {Set<string>} options
 */

/**
 * @param {import('./cluster_state.js').Guest} guest
 * @returns {Operation}
 */
export function migrate({ resource, nodes, situation }) {
  const others = situation.nodes.filter(({ node }) => !nodes.includes(node));
  /** @param {NodeSituation} node */
  const caveat = ({ member, standby, lacks }) =>
    member === false ? ' (offline)' : standby ? ' (standby)' : lacks[0] ? ` (${lacks[0]})` : '';
  others.sort((a, b) => Number(Boolean(caveat(a))) - Number(Boolean(caveat(b))));
  return {
    command: 'migrate',
    verb: 'Migrate',
    subject: resource,
    about: 'Moves the guest to another node, live if its resource allows that.',
    options: [['--allow-reboot', 'Reboot guests that cannot migrate']],
    targets: others.map((node) => [node.node, node.node + caveat(node)]),
  };
}

/** @type {(resource: string) => Operation} */
export const start = (resource) => ({
  command: 'start',
  verb: 'Start',
  subject: resource,
  about: 'Starts the guest, and lets it run again on nodes where it failed too often.',
});

/** @type {(resource: string) => Operation} */
export const stop = (resource) => ({
  command: 'stop',
  verb: 'Stop',
  subject: resource,
  about: 'Shuts the guest down. It stays off until you start it.',
  isDisruptive: true,
});

/** @type {(node: string) => Operation} */
export const drain = (node) => ({
  command: 'drain',
  verb: 'Drain',
  subject: node,
  about: 'Live-migrates the guests to the other nodes, then puts the node in standby.',
  options: [
    ['--allow-reboot', 'Reboot guests that cannot migrate'],
    ['--allow-stop', 'Stop guests that no other node can run'],
  ],
});

/** @type {(node: string) => Operation} */
export const undrain = (node) => ({
  command: 'undrain',
  verb: 'Undrain',
  subject: node,
  about: 'Ends the standby, and live-migrates back the guests that the drain sent away.',
  options: [['--stay', 'Leave those guests where they are']],
});

/** @param {Order} order */
export const wordsOf = ({ operation, options }) => [operation.command, ...options];

/** @param {Order} order */
export const namesOf = ({ operation, target }) => [operation.subject, target].filter(Boolean);
