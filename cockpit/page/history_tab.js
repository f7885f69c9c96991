// What xvm history tells: where each guest ran, its availability, and the events.
import { h, repaint } from './dom.js';
import { passes } from './filter.js';
import { Poll } from './poll.js';
import { Timeline } from './timeline.js';
import {
  button, card, cell, checkbox, empty, failureOf, guestCell, nameCell, notice, select, table,
  waiting,
} from './widgets.js';
import {
  availabilityText, byName, counted, durationText, eventText, timeText,
} from './wording.js';
import { xvm } from './xvm.js';

// The events must not be 500 lanes away.
const FIRST_LANES = 20;
const EVENTS_AT_ONCE = 100;

/** @type {[string, string][]} */
const ranges = [['1h', 'hour'], ['1d', 'day'], ['7d', '7 days'], ['30d', '30 days']];

/** @param {Availability | undefined} availability none: it was never meant to run */
function figures(availability) {
  if (!availability) return [cell('–'), cell('–'), cell('–')];
  const { observed_ms: observed, downtime_ms: downtime, estimated, outages } = availability;
  const about = estimated ? '≈ ' : '';
  return [
    h('td', { class: 'word', title: `of ${durationText(observed)}` },
      availabilityText(availability)),
    h('td', { class: 'word' }, about + durationText(downtime)),
    cell(String(outages)),
  ];
}

export class HistoryTab {
  #since = '7d';
  #showsFormer = false;
  #laneCount = FIRST_LANES;
  #eventCount = EVENTS_AT_ONCE;

  /** @type {Poll<ClusterHistory>} */
  poll = new Poll(() => xvm(['history', '--since', this.#since], [], 120_000));

  /** @param {Situation[] | null} situations of the guests that are protected now */
  view(situations) {
    const history = this.poll.data;
    if (!history) return [failureOf(this.poll) || waiting('Reading the history…')];
    const silent = history.not_asked.join(', ');
    return [
      failureOf(this.poll),
      silent && notice('warning', `Events may be missing: no answer from ${silent}.`),
      this.#availability(history, situations),
      this.#events(history),
    ];
  }

  /**
   * @param {ClusterHistory} history
   * @param {Situation[] | null} situations
   */
  #availability({ availability, periods, events }, situations) {
    const recorded = [...new Set([...availability, ...periods].map(({ resource }) => resource))];
    const present = new Set(situations?.map(({ resource }) => resource) ?? recorded);
    const isShown = (/** @type {string} */ resource) => this.#showsFormer || present.has(resource);
    const timeline = new Timeline(periods.filter(({ resource }) => isShown(resource)));
    const names = new Map(events.filter((e) => e.guest).map((e) => [e.resource, e.guest]));
    const byResource = new Map(availability.map((row) => [row.resource, row]));
    const downtimeOf = (/** @type {string} */ name) => byResource.get(name)?.downtime_ms ?? 0;
    const found = recorded
      .filter((resource) => isShown(resource) && passes(resource, names.get(resource) ?? ''))
      .sort((a, b) => downtimeOf(b) - downtimeOf(a) || byName(a, b));
    const rows = found.slice(0, this.#laneCount).map((resource) =>
      h('tr', { key: resource },
        guestCell(resource, names.get(resource)),
        h('td', { class: 'lanes' }, timeline.lane(resource)),
        figures(byResource.get(resource))));
    const all = () => {
      this.#laneCount = Infinity;
      repaint();
    };
    const range = select('Last', ranges, this.#since, (since) => {
      this.#since = since;
      this.poll.expire();
    });
    const titles = ['Resource', 'Timeline', 'Availability', 'Downtime', 'Outages'];
    const former = recorded.filter((resource) => !present.has(resource)).length;
    const toggle = () => {
      this.#showsFormer = !this.#showsFormer;
      repaint();
    };
    const tools = [
      this.poll.isBusy && waiting(''),
      former > 0 && checkbox(`Show ${counted(former, 'former guest')}`, this.#showsFormer, toggle),
      range,
    ];
    return card({ id: 'availability', title: 'Availability', note: timeline.scale(), tools },
      rows.length > 0 ? [timeline.legend(), table(titles, rows)] : empty('No guest to show.'),
      rows.length < found.length &&
        h('p', {}, button(`Show all ${found.length} guests`, all, { kind: 'link' })));
  }

  /** @param {ClusterHistory} history */
  #events({ events }) {
    const found = events.filter(({ resource, guest, text }) => passes(resource, guest, text));
    const rows = found.slice(-this.#eventCount).reverse().map(({ time_ms: ms, resource, text }) =>
      h('tr', {},
        h('td', { class: 'word' }, timeText(ms)),
        nameCell(resource),
        h('td', { class: 'prose' }, eventText(text))));
    const more = () => {
      this.#eventCount += EVENTS_AT_ONCE;
      repaint();
    };
    const isCut = rows.length < found.length;
    const note = isCut ? `the newest ${rows.length} of ${found.length}` : '';
    return card({ id: 'events', title: 'Events', note },
      rows.length > 0 ? table(['Time', 'Resource', 'Event'], rows) : empty('No event to show.'),
      isCut && h('p', {}, button('Show older events', more, { kind: 'link' })));
  }
}
