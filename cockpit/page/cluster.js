// What several views know of the cluster, and when the costly answers have to be renewed.
import { guestsOf, nodesOf } from './cluster_state.js';
import { LastKnown } from './last_known.js';
import { Poll } from './poll.js';
import { ask } from './xvm.js';

async function askStatus() {
  const answer = await ask(['status']);
  // To xvm status that is an error, but here the first guest is about to be protected.
  return answer.error.includes('no resource is known') ? { data: [], error: '' } : answer;
}

export class Cluster {
  /** @type {Poll<Situation[]>} */
  status = new Poll(askStatus, 15_000);
  /** @type {Poll<CapacityReport>} */
  capacity = new Poll(() => ask(['capacity']));
  /** @type {Poll<NodeList>} */
  hosts = new Poll(() => ask(['nodes']));
  /** @type {Poll<{jobs: ListedJob[]}>} */
  jobs = new Poll(() => ask(['jobs']));
  /** @type {import('./cluster_state.js').Guest[]} */
  guests = [];
  /** @type {import('./cluster_state.js').ClusterNode[]} */
  nodes = [];
  #digest = '';
  #lastKnown = new LastKnown();

  /** @param {Poll<CheckReport>} check */
  constructor(check) {
    this.check = check;
  }

  /** Takes in the last answers. Returns whether a node or a guest has changed its state. */
  update() {
    const { data, timeMs } = this.status;
    this.guests = guestsOf(data ?? [], (guest) => this.#lastKnown.of(guest, timeMs));
    this.nodes = nodesOf(guestsOf(data ?? []), this.capacity.data?.nodes);
    if (!this.status.data) return false;
    const before = this.#digest;
    this.#digest = JSON.stringify([
      this.guests.map(({ resource, state, nodes, tags, tone }) =>
        [resource, state, nodes, tags, tone]),
      this.nodes.map(({ name, state }) => [name, state]),
    ]);
    return before !== '' && before !== this.#digest;
  }
}
