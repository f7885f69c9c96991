// Shows the plan of an operation, and asks before it is carried out.
import { h, repaint } from './dom.js';
import { Order, PLAN_TIMEOUT_MS } from './order.js';
import { orderForm } from './order_form.js';
import { planView } from './outcome_view.js';
import { button, empty, notice, waiting } from './widgets.js';
import { inPageWords } from './wording.js';
import { xvm } from './xvm.js';

/** @typedef {{dryRun: Outcome | null, leaving: LeavePlan | null, error: string}} Plan */

const TYPING_PAUSE_MS = 600;

/**
 * @param {Order} order
 * @returns {Promise<Plan>}
 */
async function planOf(order) {
  const { words: [command], operation: { subject } } = order;
  const [dryRun, leaving] = await Promise.all([
    order.dryRun(),
    command === 'drain' ? xvm(['plan', `--leave=${subject}`], [], PLAN_TIMEOUT_MS) : null,
  ]);
  const error = dryRun.error || (leaving?.error ?? '');
  return { dryRun: dryRun.data, leaving: leaving?.data ?? null, error };
}

export class PlanDialog {
  /** @type {Order | null} */
  #order = null;
  /** @type {Plan | null} */
  #plan = null;
  #carryOut;

  /** @param {(order: Order, planned: Outcome['planned']) => void} carryOut */
  constructor(carryOut) {
    this.#carryOut = carryOut;
  }

  /** @param {import('./operations.js').Operation} operation */
  open(operation) {
    this.#choose(new Order(operation));
  }

  /**
   * @param {Order | null} order null closes the dialog
   * @param {boolean} isTyping
   */
  async #choose(order, isTyping = false) {
    [this.#order, this.#plan] = [order, null];
    repaint();
    if (isTyping) await new Promise((resolve) => setTimeout(resolve, TYPING_PAUSE_MS));
    if (!order?.isComplete || this.#order !== order) return;
    const plan = await planOf(order);
    // Only the plan of the current choice may be shown, and confirmed.
    if (this.#order === order) this.#plan = plan;
    repaint();
  }

  /**
   * After each render: a modal dialog cannot be opened by an attribute.
   * @param {HTMLDialogElement} element
   */
  settle(element) {
    if (this.#order && !element.open) element.showModal();
    if (!this.#order && element.open) element.close();
  }

  #confirm() {
    const [order, plan] = [this.#order, this.#plan];
    if (!order || !plan || plan.error !== '') return;
    this.#choose(null);
    this.#carryOut(order, plan.dryRun?.planned ?? []);
  }

  view() {
    /** @param {Event} event */
    const keydown = (event) => {
      const { key, repeat, target } = /** @type {KeyboardEvent} */ (event);
      if (key !== 'Enter' || (target instanceof HTMLButtonElement && !repeat)) return;
      // A key that is still held down from opening the dialog confirms nothing.
      event.preventDefault();
      if (!repeat) this.#confirm();
    };
    const on = { cancel: () => this.#choose(null), keydown };
    return h('dialog', { on, 'aria-labelledby': 'question' },
      this.#order ? this.#content(this.#order, this.#plan) : []);
  }

  /**
   * @param {Order} order
   * @param {Plan | null} plan
   */
  #content(order, plan) {
    const { verb, about, caution = '' } = order.operation;
    const kind = order.isDisruptive ? 'disruptive' : 'primary';
    const meanwhile = order.isComplete ? waiting('Planning…') : empty('Fill this in for a plan.');
    return [
      h('h2', { id: 'question' }, `${order.title}?`),
      h('p', {}, about),
      notice('warning', caution),
      orderForm(order, plan?.error ?? '', (next, isTyping) => this.#choose(next, isTyping)),
      h('div', { class: 'plan' }, plan ? this.#planParts(order, plan) : meanwhile),
      h('footer', {},
        button(verb, () => this.#confirm(), { kind, isOff: !plan || plan.error !== '' }),
        button('Cancel', () => this.#choose(null), { kind: 'link' })),
    ];
  }

  /**
   * @param {Order} order
   * @param {Plan} plan
   */
  #planParts({ options }, { dryRun, leaving, error }) {
    // Pacemaker's forecast misses the reboot after a change of some parameters.
    const nothing = options.includes('--allow-reboot')
      ? 'No resource moves, but a guest may be rebooted.' : 'No resource starts, stops or moves.';
    const problems = (dryRun?.resources ?? []).filter(({ problem }) => problem);
    return [
      notice('danger', inPageWords(error)),
      ...problems.map(({ resource, problem }) => notice('warning', `${resource}: ${problem}`)),
      ...(dryRun?.warnings ?? []).map((warning) => notice('warning', inPageWords(warning))),
      planView(dryRun, leaving) || (!error && h('p', {}, nothing)),
    ];
  }
}
