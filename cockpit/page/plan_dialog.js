// Shows the plan of an operation, and asks before it is carried out.
import { h, repaint } from './dom.js';
import { namesOf, wordsOf } from './operations.js';
import { planView } from './outcome_view.js';
import { button, checkbox, notice, select, waiting } from './widgets.js';
import { xvm } from './xvm.js';

/**
 * @typedef {import('./operations.js').Order} Order
 * @typedef {{dryRun: Outcome | null, leaving: LeavePlan | null, error: string}} Plan
 */

const TIMEOUT_MS = 300_000;

/**
 * @param {Order} order
 * @returns {Promise<Plan>}
 */
async function planOf(order) {
  const { command, subject } = order.operation;
  const [dryRun, leaving] = await Promise.all([
    xvm([...wordsOf(order), '--dry-run'], namesOf(order), TIMEOUT_MS),
    command === 'drain' ? xvm(['plan', `--leave=${subject}`], [], TIMEOUT_MS) : null,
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
    this.#choose({ operation, target: operation.targets?.[0]?.[0] ?? '', options: new Set() });
  }

  /** @param {Order | null} order null closes the dialog */
  async #choose(order) {
    [this.#order, this.#plan] = [order, null];
    repaint();
    if (!order) return;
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

  view() {
    const on = { cancel: () => this.#choose(null) };
    return h('dialog', { on, 'aria-labelledby': 'question' },
      this.#order ? this.#content(this.#order, this.#plan) : []);
  }

  /** @param {Order} order */
  #choices(order) {
    const { targets, options = [] } = order.operation;
    /** @param {string} option */
    const toggle = (option) => {
      const chosen = new Set(order.options);
      if (!chosen.delete(option)) chosen.add(option);
      this.#choose({ ...order, options: chosen });
    };
    return h('div', { class: 'choices' },
      targets && select('Destination', targets, order.target, (target) =>
        this.#choose({ ...order, target })),
      options.map(([option, text]) =>
        checkbox(`${text} (${option})`, order.options.has(option), () => toggle(option))));
  }

  /**
   * @param {Order} order
   * @param {Plan | null} plan
   */
  #content(order, plan) {
    const { verb, subject, about, isDisruptive } = order.operation;
    const confirm = () => {
      this.#choose(null);
      this.#carryOut(order, plan?.dryRun?.planned ?? []);
    };
    const kind = isDisruptive || order.options.has('--allow-stop') ? 'disruptive' : 'primary';
    return [
      h('h2', { id: 'question' }, `${verb} ${subject}?`),
      h('p', {}, about),
      this.#choices(order),
      h('div', { class: 'plan' }, plan ? this.#planParts(plan) : waiting('Planning…')),
      h('footer', {},
        button(verb, confirm, { kind, isOff: !plan || plan.error !== '' }),
        button('Cancel', () => this.#choose(null), { kind: 'link' })),
    ];
  }

  /** @param {Plan} plan */
  #planParts({ dryRun, leaving, error }) {
    const problems = (dryRun?.resources ?? []).filter(({ problem }) => problem);
    return [
      notice('danger', error),
      ...problems.map(({ resource, problem }) => notice('warning', `${resource}: ${problem}`)),
      ...(dryRun?.warnings ?? []).map((warning) => notice('warning', warning)),
      planView(dryRun, leaving) || (!error && h('p', {}, 'No resource starts, stops or moves.')),
    ];
  }
}
