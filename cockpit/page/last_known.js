// A member of the cluster that answers late has lost no guest. For a minute its guests keep their
// last known state, with the time of that. From then on they are unknown.
import { clockText } from './wording.js';

/** @typedef {import('./cluster_state.js').Guest} Guest */

const KEPT_MS = 60_000;

/** @param {Guest} guest */
const isOnlyLate = ({ state, situation: { nodes } }) => state === 'unknown' && nodes.every((node) =>
  node.guest.activity !== 'unknown' || !node.online || (node.member === true && !node.unclean));

export class LastKnown {
  /** @type {Map<string, {guest: Guest, timeMs: number}>} */
  #known = new Map();

  /**
   * @param {Guest} guest
   * @param {number} timeMs of the answer that it comes from
   * @returns {Guest}
   */
  of(guest, timeMs) {
    if (guest.state !== 'unknown') this.#known.set(guest.resource, { guest, timeMs });
    const known = this.#known.get(guest.resource);
    if (!known || !isOnlyLate(guest) || timeMs - known.timeMs > KEPT_MS) return guest;
    const isStillThere = guest.situation.nodes.some(({ node, online }) =>
      online && known.guest.nodes.includes(node));
    if (!isStillThere) return guest;
    const tags = [...known.guest.tags, `last seen ${clockText(known.timeMs)}`];
    return { ...known.guest, tags };
  }
}
