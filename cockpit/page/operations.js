// The operations, as command lines of xvm. Whether one is allowed is for xvm to say.

/**
 * @typedef {Record<string, string | undefined>} Values by the name of a field
 *
 * @typedef {object} Field
 * @property {string} name
 * @property {string} title
 * @property {[value: string, text: string][]} [choices] none: it is typed
 * @property {boolean} [isMultiple] its value has a line for each choice
 * @property {boolean} [isOptional]
 * @property {string} [initial] default: the first choice
 * @property {string} [hint]
 *
 * @typedef {object} Operation
 * @property {string} verb on its button
 * @property {string} subject a resource, a node, or a few words
 * @property {string} about
 * @property {(values: Values) => string[]} words the command and its options
 * @property {(values: Values) => string[]} [names] what follows them; default: the subject
 * @property {(values: Values) => string} [title] default: the verb and the subject
 * @property {(values: Values) => Field[]} [fields]
 * @property {string[]} [options] offered from the beginning
 * @property {string} [caution] what no plan shows
 * @property {boolean} [isDisruptive]
 * @property {boolean} [interrupts] it is offered during another operation on its subject
 * @property {boolean} [hasLongSummary] the summary is its plan, and its result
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
    verb: 'Migrate',
    subject: resource,
    about: 'Moves the guest to another node, live if its resource allows that.',
    words: () => ['migrate'],
    names: ({ node = '' }) => [resource, node],
    title: ({ node }) => `Migrate ${resource} to ${node}`,
    fields: () => [{
      name: 'node',
      title: 'Destination',
      choices: others.map((node) => [node.node, node.node + caveat(node)]),
    }],
    options: ['--allow-reboot'],
  };
}

/** @type {(resource: string) => Operation} */
export const cancelMigration = (resource) => ({
  verb: 'Cancel migration',
  subject: resource,
  about: 'Ends the copy. The guest keeps running where it is.',
  words: () => ['migrate', '--cancel'],
  title: () => `Cancel the migration of ${resource}`,
  interrupts: true,
});

/** @type {() => Operation} */
export const rebalance = () => ({
  verb: 'Rebalance',
  subject: 'the nodes',
  about: 'Evens out the memory of the nodes with few live migrations. No guest is rebooted.',
  words: () => ['rebalance'],
  names: () => [],
});

/** @type {(resource: string) => Operation} */
export const start = (resource) => ({
  verb: 'Start',
  subject: resource,
  about: 'Starts the guest, and lets it run again on nodes where it failed too often.',
  words: () => ['start'],
});

/** @type {(resource: string) => Operation} */
export const stop = (resource) => ({
  verb: 'Stop',
  subject: resource,
  about: 'Shuts the guest down. It stays off until you start it.',
  words: () => ['stop'],
  isDisruptive: true,
});

/** @type {(resource: string) => Operation} */
export const restart = (resource) => ({
  verb: 'Restart',
  subject: resource,
  about: 'Shuts the guest down, and boots it on the same node. This applies a pending edit.',
  words: () => ['restart'],
  isDisruptive: true,
});

const forced = {
  caution: 'This is like pulling the plug: unsaved data in the guest is lost.',
  isDisruptive: true,
  interrupts: true,
};

/** @type {(resource: string) => Operation} */
export const forceOff = (resource) => ({
  verb: 'Force off',
  subject: resource,
  about: 'Powers the guest off at once, also during a shutdown. It stays off until you start it.',
  words: () => ['stop', '--force'],
  ...forced,
});

/** @type {(resource: string) => Operation} */
export const forceRestart = (resource) => ({
  verb: 'Force restart',
  subject: resource,
  about: 'Powers the guest off at once, and boots it on the same node.',
  words: () => ['restart', '--force'],
  ...forced,
});

/**
 * @param {'on' | 'off'} mode
 * @param {string} [resource] default: all guests
 * @returns {Operation}
 */
export function maintenance(mode, resource) {
  const verb = mode === 'on' ? 'Begin maintenance' : 'End maintenance';
  const subject = resource ?? 'all guests';
  return {
    verb,
    subject,
    about: mode === 'on'
      ? 'Nothing monitors, restarts or moves a guest in maintenance, even if its node fails.'
      : `The cluster looks after ${subject} again, and starts what is enabled but off.`,
    words: () => (resource ? ['maintenance'] : ['maintenance', '--all']),
    names: () => (resource ? [resource, mode] : [mode]),
    title: () => `${verb} of ${subject}`,
  };
}

/**
 * @param {string} [known] the guest's name in libvirt; default: it is asked for
 * @returns {Operation}
 */
export const protect = (known) => ({
  verb: 'Protect',
  subject: known ?? 'a guest',
  about: 'Makes a libvirt guest highly available, without a restart.',
  words: ({ priority }) => (priority ? ['protect', `--priority=${priority}`] : ['protect']),
  names: ({ guest = '' }) => [known ?? guest],
  title: ({ guest }) => `Protect ${known ?? (guest || 'a guest')}`,
  fields: () => [
    ...(known ? [] : [{ name: 'guest', title: 'Guest', hint: 'Its name or UUID, on any node.' }]),
    {
      name: 'priority',
      title: 'Priority',
      isOptional: true,
      hint: 'Optional. When not all guests fit, those with a higher number run.',
    },
  ],
  hasLongSummary: true,
});

/** @type {(resource: string) => Operation} */
export const release = (resource) => ({
  verb: 'Release',
  subject: resource,
  about: 'Returns the guest to plain libvirt, without a restart. It no longer fails over.',
  words: () => ['release'],
  isDisruptive: true,
  hasLongSummary: true,
});

/** @type {(resource: string, setting: GuestSetting) => Operation} */
export const change = (resource, setting) => ({
  verb: 'Change',
  subject: resource,
  about: `${setting.meaning}.`,
  words: () => ['set'],
  names: ({ value }) => [resource, `${setting.name}=${value}`],
  title: () => `Change ${setting.name} of ${resource}`,
  fields: () => [{
    name: 'value',
    title: 'Value',
    initial: setting.value,
    isOptional: true,
    hint: 'Leave it empty for the default, or the recommended value.',
  }],
});

/**
 * @param {string} resource
 * @param {string[]} others the other guests
 * @param {string[]} nodes
 * @returns {Operation}
 */
export function addRule(resource, others, nodes) {
  /** @type {(names: string[]) => [string, string][]} */
  const choicesOf = (names) => names.map((name) => [name, name]);
  /** @type {Field} */
  const kinds = { name: 'kind', title: 'Rule', initial: others[0] ? 'apart' : 'prefer', choices: [
    ['apart', 'Run apart from a guest'],
    ['together', 'Run together with a guest'],
    ['after', 'Start after a guest'],
    ['prefer', 'Prefer a node'],
    ['only', 'Run only on some nodes'],
  ] };
  /** @type {(kind?: string) => Field} */
  const objectOf = (kind = kinds.initial) => {
    const choices = choicesOf(nodes);
    if (kind === 'prefer') return { name: 'node', title: 'Node', choices };
    if (kind === 'only') return { name: 'nodes', title: 'Nodes', choices, isMultiple: true };
    return { name: 'guest', title: 'Guest', choices: choicesOf(others) };
  };
  /** @type {(kind?: string) => Field} */
  const strengthOf = (kind) => ({ name: 'strength', title: 'Strength', choices: [
    ['should', 'Should: never keeps a guest down'],
    ['must', kind === 'prefer' ? 'Must: it also returns there' : 'Must: rather keeps a guest down'],
  ] });
  return {
    verb: 'Add rule',
    subject: resource,
    about: 'A rule is a Pacemaker constraint. Guests may migrate to meet it.',
    words: ({ strength }) => ['rule', `--${strength}`],
    names: ({ kind = '', ...values }) =>
      ['add', kind, resource, ...(values[objectOf(kind).name] ?? '').split('\n')],
    title: () => `Add a rule for ${resource}`,
    fields: ({ kind }) => [kinds, objectOf(kind), strengthOf(kind)],
  };
}

/**
 * A constraint with a resource set is several rules, which go together.
 * @type {(resource: string, id: string, all: Rule[]) => Operation}
 */
export const removeRule = (resource, id, all) => ({
  verb: 'Remove',
  subject: resource,
  about: `Removes: ${all.filter((rule) => rule.id === id).map(({ text }) => text).join('; ')}.`,
  words: () => ['rule'],
  names: () => ['remove', id],
  title: () => `Remove ${id}`,
  isDisruptive: true,
});

/** @type {() => Operation} */
export const switchCapacityOn = () => ({
  verb: 'Switch on',
  subject: 'capacity',
  about: 'No start, migration or failover then puts more guests on a node than its memory holds.',
  words: ({ factor }) => ['capacity', `--overcommit=${factor}`],
  names: () => ['on'],
  fields: () => [{
    name: 'factor',
    title: 'Overcommit',
    initial: '1',
    hint: 'The guests of a node may have so many times its memory.',
  }],
});

/** @type {(node: string) => Operation} */
export const drain = (node) => ({
  verb: 'Drain',
  subject: node,
  about: 'Live-migrates the guests to the other nodes, then puts the node in standby.',
  words: () => ['drain'],
  options: ['--allow-reboot', '--allow-stop'],
});

/** @type {(node: string) => Operation} */
export const undrain = (node) => ({
  verb: 'Undrain',
  subject: node,
  about: 'Ends the standby, and live-migrates back the guests that the drain sent away.',
  words: () => ['undrain'],
  options: ['--stay'],
});
