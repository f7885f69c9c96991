import { repaint } from './dom.js';

/**
 * The last answer to a question that is repeated: one call at a time, and none while hidden.
 * @template T
 */
export class Poll {
  /** @type {T | null} */
  data = null;
  /** When `data` came. It outlives a call that fails. */
  timeMs = 0;
  error = '';
  isStale = false;
  isBusy = false;

  #ask;
  #pauseMs = 0;
  #endedMs = -Infinity;
  #tookMs = 0;
  #isExpired = true;
  #timer = 0;

  /** @param {() => Promise<import('./xvm.js').Answer<T>>} ask */
  constructor(ask) {
    this.#ask = ask;
    cockpit.addEventListener('visibilitychange', () => this.#schedule());
  }

  /** @param {number} pauseMs between two calls; 0: nobody looks; Infinity: only after expire() */
  pace(pauseMs) {
    if (pauseMs === this.#pauseMs) return;
    this.#pauseMs = pauseMs;
    this.#schedule();
  }

  /** The answer is outdated, even the one that is on its way. */
  expire() {
    this.#isExpired = true;
    this.#schedule();
  }

  #schedule() {
    clearTimeout(this.#timer);
    if (this.isBusy || cockpit.hidden || this.#pauseMs === 0) return;
    // A cluster that is slow to answer is left alone at least half of the time.
    const dueMs = this.#endedMs + Math.max(this.#pauseMs, this.#tookMs);
    const waitMs = this.#isExpired ? 0 : dueMs - performance.now();
    if (waitMs < Infinity) this.#timer = setTimeout(() => this.#call(), waitMs);
  }

  async #call() {
    const begunMs = performance.now();
    this.#isExpired = false;
    this.isBusy = true;
    repaint();
    const { data, error } = await this.#ask();
    this.#endedMs = performance.now();
    this.#tookMs = this.#endedMs - begunMs;
    this.isBusy = false;
    this.error = error;
    this.isStale = data === null && this.data !== null;
    if (data !== null) [this.data, this.timeMs] = [data, Date.now()];
    this.#schedule();
    repaint();
  }
}
