import { repaint } from './dom.js';

const LEAST_PAUSE_MS = 5_000;
const LATE = 'The node that serves this page does not answer.';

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
  isUnsupported = false;
  /** The cluster has changed since the last call began. */
  isOutdated = true;

  #ask;
  #pauseMs = 0;
  #endedMs = -Infinity;
  #tookMs = 0;
  #isExpired = true;
  #isHurried = false;
  #isDenied = false;
  #lateMs;
  #changes = 0;
  #timer = 0;
  #reschedule = () => this.#schedule();

  /**
   * @param {() => Promise<import('./xvm.js').Answer<T>>} ask
   * @param {number} [lateMs] a call that takes longer makes `data` stale
   */
  constructor(ask, lateMs) {
    this.#lateMs = lateMs;
    this.#ask = ask;
  }

  /** @param {number} pauseMs between two calls; 0: nobody looks; Infinity: only when outdated */
  pace(pauseMs) {
    if (pauseMs === this.#pauseMs) return;
    if (this.#pauseMs === 0) cockpit.addEventListener('visibilitychange', this.#reschedule);
    if (pauseMs === 0) cockpit.removeEventListener('visibilitychange', this.#reschedule);
    this.#pauseMs = pauseMs;
    this.#schedule();
  }

  /** The answer is outdated, even the one that is on its way. Asks again soon. */
  outdate() {
    this.isOutdated = true;
    this.#changes += 1;
    this.#schedule();
  }

  /** The same, as soon as the cluster has had its rest. */
  hurry() {
    this.#isHurried = true;
    this.outdate();
  }

  /** The same, but at once. */
  expire() {
    this.#isExpired = true;
    this.outdate();
  }

  #schedule() {
    clearTimeout(this.#timer);
    if (this.isBusy || cockpit.hidden || this.#pauseMs === 0) return;
    // Access may be turned on at any moment.
    const soonMs = this.#isHurried ? 0 : Math.min(LEAST_PAUSE_MS, this.#pauseMs);
    const pauseMs = this.isOutdated || this.#isDenied ? soonMs : this.#pauseMs;
    // A cluster that is slow to answer is left alone at least half of the time.
    const dueMs = this.#endedMs + Math.max(pauseMs, this.#tookMs);
    const waitMs = this.#isExpired ? 0 : dueMs - performance.now();
    if (waitMs < Infinity) this.#timer = setTimeout(() => this.#call(), waitMs);
  }

  async #call() {
    const begunMs = performance.now();
    const changes = this.#changes;
    this.#isExpired = this.#isHurried = false;
    this.isBusy = true;
    repaint();
    const late = this.#lateMs && this.data !== null && setTimeout(() => {
      [this.isStale, this.error] = [true, LATE];
      repaint();
    }, Math.max(this.#lateMs, 3 * this.#tookMs));
    const { data, error, isUnsupported = false, isDenied = false } = await this.#ask();
    if (late) clearTimeout(late);
    this.#isDenied = isDenied;
    this.#endedMs = performance.now();
    this.#tookMs = this.#endedMs - begunMs;
    this.isBusy = false;
    this.error = error;
    this.isUnsupported = isUnsupported;
    this.isOutdated = changes !== this.#changes;
    this.isStale = data === null && this.data !== null;
    if (data !== null) [this.data, this.timeMs] = [data, Date.now()];
    this.#schedule();
    repaint();
  }
}
