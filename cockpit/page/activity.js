// The operations that this page has begun: their progress, then how they ended.
import { h, repaint } from './dom.js';
import { actionText, outcomeLines } from './outcome_view.js';
import { button } from './widgets.js';

/**
 * @typedef {import('./cluster_state.js').Guest} Guest
 *
 * @typedef {object} Run
 * @property {number} id
 * @property {import('./order.js').Order} order
 * @property {Outcome['planned']} planned
 * @property {import('./xvm.js').Answer<Outcome> | null} end
 */

/**
 * @param {Run} run
 * @param {Guest[]} guests
 */
function progressOf({ planned }, guests) {
  const byResource = new Map(guests.map((guest) => [guest.resource, guest]));
  const steps = planned.flatMap((step) => {
    const guest = byResource.get(step.resource);
    if (!guest) return [];
    const { state, nodes, situation: { copy, action } } = guest;
    const isActive = Boolean(copy || action);
    const isDone = !isActive && nodes.join() === (step.action === 'stop' ? '' : step.node);
    const now = isActive ? [state, copy].filter(Boolean).join(', ') : '';
    const line = `${step.resource}: ${now || `waiting to ${actionText(step)}`}`;
    return [{ isActive, isDone, line }];
  });
  const open = steps.filter(({ isDone }) => !isDone);
  const done = steps.length - open.length;
  open.sort((a, b) => Number(b.isActive) - Number(a.isActive));
  return [
    steps.length > 1 && h('label', {},
      h('progress', { max: steps.length, value: done }), `${done} of ${steps.length} guests`),
    h('ul', {}, open.map(({ line }) => h('li', {}, line))),
  ];
}

/** @param {import('./xvm.js').Answer<Outcome>} end */
function verdictOf({ data, error, isLost }) {
  if (isLost) return { tone: 'warning', word: 'contact is lost' };
  if (error) return { tone: 'danger', word: 'failed' };
  if (data?.needs_attention) return { tone: 'warning', word: 'needs attention' };
  return { tone: 'success', word: 'done' };
}

export class Activity {
  /** @type {Run[]} */
  #runs = [];
  #count = 0;
  #ended;

  /** @param {() => void} ended */
  constructor(ended) {
    this.#ended = ended;
    // Cockpit ends xvm with the page.
    addEventListener('beforeunload', (event) => this.isBusy() && event.preventDefault());
  }

  /** @param {string} [subject] a resource or a node; default: any */
  isBusy(subject) {
    return this.#runs.some(({ end, order }) =>
      !end && (subject === undefined || order.operation.subject === subject));
  }

  /**
   * @param {Run['order']} order
   * @param {Run['planned']} planned
   */
  async begin(order, planned) {
    /** @type {Run} */
    const run = { id: (this.#count += 1), order, planned, end: null };
    // What went wrong stays until somebody dismisses it.
    const kept = this.#runs.filter(({ end }) => !end || verdictOf(end).tone !== 'success');
    this.#runs = [run, ...kept];
    repaint();
    run.end = await order.carryOut();
    this.#ended();
    repaint();
  }

  /** @param {Guest[]} guests */
  view(guests) {
    return h('div', { id: 'activity', 'aria-live': 'polite' },
      this.#runs.map((run) => this.#runView(run, guests)));
  }

  /**
   * @param {Run} run
   * @param {Guest[]} guests
   */
  #runView(run, guests) {
    const { id, end, order: { title } } = run;
    if (!end) {
      return h('div', { key: `${id}`, class: 'alert info' },
        h('strong', { class: 'waiting' }, title), progressOf(run, guests));
    }
    const { tone, word } = verdictOf(end);
    const dismiss = () => {
      this.#runs = this.#runs.filter((other) => other !== run);
      repaint();
    };
    const { data, error, isLost } = end;
    const lost = 'The cluster may go on with it. Its jobs and its history will tell.';
    const lines = [isLost ? lost : error, data?.summary, ...(data ? outcomeLines(data) : [])];
    return h('div', { key: `${id}`, class: `alert ${tone}` },
      button('Dismiss', dismiss, { kind: 'link' }),
      h('strong', {}, `${title}: ${word}`),
      h('ul', {}, lines.map((line) => line && h('li', {}, line))),
      data?.text && h('pre', {}, data.text));
  }
}
