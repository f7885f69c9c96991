// The periods of the history as a lane for each guest, on one scale of time.
import { h } from './dom.js';
import { byName, durationText, timeText } from './wording.js';

const NODE_COLOURS = 6;

export class Timeline {
  /** @type {Map<string, Period[]>} */
  #lanes = new Map();
  #fromMs = Infinity;
  #toMs = -Infinity;
  #nodes;

  /**
   * The scale spans what was observed, by the nodes' clocks: the browser's may differ.
   * @param {Period[]} periods
   */
  constructor(periods) {
    for (const period of periods) {
      const lane = this.#lanes.get(period.resource) ?? [];
      lane.push(period);
      this.#lanes.set(period.resource, lane);
      this.#fromMs = Math.min(this.#fromMs, period.from_ms);
      this.#toMs = Math.max(this.#toMs, period.to_ms);
    }
    const running = periods.filter(({ state }) => state === 'running');
    this.#nodes = [...new Set(running.map(({ node }) => node))].sort(byName);
  }

  /** @param {string} node */
  #colourOf(node) {
    return `node-${this.#nodes.indexOf(node) % NODE_COLOURS}`;
  }

  /** @param {Period} period */
  #bar({ state, node, from_ms: from, to_ms: to }) {
    const share = (/** @type {number} */ ms) => (100 * ms) / (this.#toMs - this.#fromMs || 1);
    const isRunning = state === 'running';
    const what = isRunning ? `running on ${node}` : state;
    return h('span', {
      class: isRunning ? this.#colourOf(node) : state === 'down' ? 'down' : 'off',
      style: { '--from': `${share(from - this.#fromMs)}%`, width: `${share(to - from)}%` },
      title: `${what} for ${durationText(to - from)}, from ${timeText(from)}`,
    }, isRunning && share(to - from) > 8 && node);
  }

  /** @param {string} resource */
  lane(resource) {
    const periods = this.#lanes.get(resource) ?? [];
    return h('div', { class: 'lane' }, periods.map((period) => this.#bar(period)));
  }

  scale() {
    if (this.#lanes.size === 0) return '';
    return `${timeText(this.#fromMs)} to ${timeText(this.#toMs)}`;
  }

  legend() {
    /** @type {(colour: string, text: string) => import('./dom.js').View} */
    const entry = (colour, text) => h('li', {}, h('span', { class: colour }), text);
    return h('ul', { class: 'legend' },
      this.#nodes.map((node) => entry(this.#colourOf(node), `on ${node}`)),
      entry('down', 'down'),
      entry('off', 'stopped on request'));
  }
}
