// The buttons that propose operations, and which of them a guest gets.
import { h } from './dom.js';
import { closeMenu, menu } from './menu.js';
import {
  cancelMigration, forceOff, forceRestart, maintenance, migrate, release, restart, start, stop,
} from './operations.js';
import { button } from './widgets.js';

/** @typedef {import('./operations.js').Operation} Operation */

export class Controls {
  #propose;
  #isBusy;

  /**
   * @param {(operation: Operation) => void} propose
   * @param {(subject: string) => boolean} isBusy
   */
  constructor(propose, isBusy) {
    this.#propose = propose;
    this.#isBusy = isBusy;
  }

  /**
   * @param {Operation} operation
   * @param {{name?: string, kind?: string, key?: string}} look
   */
  button(operation, look) {
    const { verb, subject, interrupts } = operation;
    const isOff = !interrupts && this.#isBusy(subject);
    return button(verb, () => {
      closeMenu();
      this.#propose(operation);
    }, { name: `${verb} ${subject}`, isOff, ...look });
  }

  /**
   * @param {(Operation | false)[]} usual
   * @param {(Operation | false)[]} rare in a menu
   */
  buttons(usual, rare = []) {
    const [shown, hidden] = [usual, rare].map((some) => some.filter((one) => one !== false));
    return h('div', { class: 'buttons' },
      // Counted from the right, so that Start takes over the focus of Stop.
      shown.map((operation, i) => this.button(operation, { key: `${shown.length - i}` })),
      hidden.length > 0 && menu(`More for ${hidden[0].subject}`, () =>
        hidden.map((operation) => this.button(operation, { kind: 'item', key: operation.verb }))));
  }

  /** @param {import('./cluster_state.js').Guest} guest */
  ofGuest(guest) {
    const { resource, nodes, state, situation } = guest;
    const { order, held, blocked } = situation;
    // No command of xvm ends the maintenance mode of the whole cluster.
    if (order === 'deleted' || situation.maintenance_mode) return this.buttons([]);
    if (order === 'unmanaged' && !held && !blocked) {
      return this.buttons([maintenance('off', resource)], [release(resource)]);
    }
    const isActive = nodes.length > 0;
    const isDisabled = order === 'disabled';
    const needsStart = !isActive || isDisabled || situation.nodes.some(({ banned }) => banned);
    const hasTarget = situation.nodes.some((n) => n.member !== false && !nodes.includes(n.node));
    return this.buttons([
      state === 'migrating' ? cancelMigration(resource) : isActive && hasTarget && migrate(guest),
      needsStart && start(resource),
      !isDisabled && stop(resource),
    ], [
      isActive && restart(resource),
      isActive && forceRestart(resource),
      (isActive || state === 'unknown') && forceOff(resource),
      maintenance('on', resource),
      release(resource),
    ]);
  }
}
