// One guest: its explanation, history, rules and settings.
import { consoleLink } from './console_link.js';
import { h, repaint } from './dom.js';
import { explanationOf } from './explanation.js';
import { addRule, change, removeRule } from './operations.js';
import { Poll } from './poll.js';
import { Timeline } from './timeline.js';
import {
  button, card, cell, empty, failureOf, label, nameCell, notice, stateLabels, table, waiting,
} from './widgets.js';
import { availabilityText, byName, counted, eventText, fateText, timeText } from './wording.js';
import { ask, QUESTION_TIMEOUT_MS, xvmText } from './xvm.js';

/**
 * @typedef {import('./dom.js').Child} Child
 * @typedef {import('./cluster_state.js').Guest} Guest
 */

const FIRST_EVENTS = 8;
const MORE_EVENTS = 100;

/**
 * @template T
 * @param {Poll<T>} poll
 * @param {(data: T) => Child[]} view
 */
function answerOf(poll, view) {
  if (poll.isUnsupported) return [empty('This needs a newer ha-xvm on this node.')];
  if (poll.data === null) return [failureOf(poll) || waiting('Asking…')];
  return [failureOf(poll), ...view(poll.data)];
}

export class GuestPage {
  #cluster;
  #controls;
  #eventCount = FIRST_EVENTS;
  #showsDefaults = false;

  /** @type {Poll<string>} */
  #explanation = new Poll(() => xvmText(['explain'], [this.resource], QUESTION_TIMEOUT_MS));
  /** @type {Poll<ClusterHistory>} */
  #history = new Poll(() => ask(['history', '--since', '30d'], [this.resource]));
  /** @type {Poll<Rule[]>} All of them: one constraint may be about other guests as well. */
  #rules = new Poll(() => ask(['rule'], ['list']));
  /** @type {Poll<GuestSetting[]>} */
  #settings = new Poll(() => ask(['set'], [this.resource]));
  polls = [this.#explanation, this.#history, this.#rules, this.#settings];

  /**
   * @param {string} resource
   * @param {import('./cluster.js').Cluster} cluster
   * @param {import('./controls.js').Controls} controls
   */
  constructor(resource, cluster, controls) {
    this.resource = resource;
    this.#cluster = cluster;
    this.#controls = controls;
  }

  view() {
    const { status, guests } = this.#cluster;
    if (!status.data) return [failureOf(status) || waiting('Asking the nodes…')];
    const guest = guests.find(({ resource }) => resource === this.resource);
    const head = h('div', { id: 'guest' },
      h('h1', {}, h('a', { href: '#/' }, 'Guests'), this.resource),
      guest && stateLabels(guest),
      guest && h('div', { class: 'tools' }, consoleLink(guest), this.#controls.ofGuest(guest)));
    const history = card({ id: 'guest-history', title: 'History', note: 'up to 30 days back' },
      answerOf(this.#history, (data) => this.#historyView(data)));
    if (!guest) {
      return [failureOf(status), head, notice('info', 'This guest is not protected.'), history];
    }
    return [failureOf(status), head, h('div', { class: 'columns' },
      h('div', {},
        card({ id: 'explanation', title: 'Explanation' },
          answerOf(this.#explanation, (text) => this.#explanationView(text, guest))),
        history),
      h('div', {},
        this.#rulesCard(guest),
        card({ id: 'settings', title: 'Settings' },
          answerOf(this.#settings, (data) => this.#settingsView(data)))))];
  }

  /**
   * @param {string} text
   * @param {Guest} guest
   */
  #explanationView(text, { nodes, situation: { copy } }) {
    const { headline, sections, rest } = explanationOf(text);
    const { data: report, isOutdated, isStale } = this.#cluster.check;
    const outlook = report?.guests.find(({ resource }) => resource === this.resource);
    const fate = isOutdated ? 'checking…' : outlook && !isStale ? fateText(outlook) : 'unknown';
    const entries = [
      { title: 'now', lines: [headline, copy] },
      ...sections.filter(({ title }) => title !== 'history'),
      ...(nodes.length > 0 ? [{ title: 'if a node fails', lines: [fate] }] : []),
    ];
    return [
      h('dl', {}, entries.flatMap(({ title, lines }) =>
        [h('dt', {}, title), h('dd', {}, lines.map((line) => line && h('div', {}, line)))])),
      rest && h('details', {}, h('summary', {}, 'Last actions of the agent'), h('pre', {}, rest)),
    ];
  }

  /** @param {ClusterHistory} history */
  #historyView({ events, periods, availability, not_asked: silent }) {
    const own = availability.find(({ resource }) => resource === this.resource);
    const timeline = new Timeline(periods);
    const rows = events.slice(-this.#eventCount).reverse().map(({ time_ms: ms, text }) =>
      h('tr', {},
        h('td', { class: 'word' }, timeText(ms)), h('td', { class: 'prose' }, eventText(text))));
    const more = () => {
      this.#eventCount += MORE_EVENTS;
      repaint();
    };
    return [
      silent.length > 0 && empty(`Events may be missing: no answer from ${silent.join(', ')}.`),
      own && h('p', {}, `${availabilityText(own)} available, ${counted(own.outages, 'outage')}`),
      ...(periods.length > 0 ? [timeline.lane(this.resource), timeline.legend()] : []),
      rows.length > 0 ? table(['Time', 'Event'], rows) : empty('No event to show.'),
      rows.length < events.length &&
        h('p', {}, button('Show older events', more, { kind: 'link' })),
    ];
  }

  /** @param {Guest} guest */
  #rulesCard({ resource, situation: { group } }) {
    const { guests, nodes } = this.#cluster;
    const others = guests.map((guest) => guest.resource).filter((one) => one !== resource);
    const add = addRule(resource, others.sort(byName), nodes.map(({ name }) => name));
    const tools = [this.#rules.data && this.#controls.buttons([add])];
    return card({ id: 'rules', title: 'Rules', tools }, answerOf(this.#rules, (all) => {
      const rows = all
        .filter(({ resources }) => resources.includes(resource) || resources.includes(group))
        .map(({ id, text, met }) => h('tr', {},
          h('td', { class: 'prose', title: id }, text),
          cell(met !== null && (met ? label('success', 'met') : label('warning', 'not met'))),
          cell(this.#controls.button(removeRule(resource, id, all),
            { kind: 'link', name: `Remove ${id}` }))));
      return [rows.length > 0 ? table(['Rule', 'State', ''], rows) : empty('No rule names it.')];
    }));
  }

  /** @param {GuestSetting[]} all */
  #settingsView(all) {
    const rows = all
      .filter((setting) => this.#showsDefaults || !setting.default || setting.name === 'priority')
      .map((setting) => h('tr', { key: setting.name },
        nameCell(setting.name, setting.meaning),
        h('td', { class: 'value' },
          setting.value, setting.default && h('small', { class: 'note' }, 'default')),
        cell(this.#controls.button(change(this.resource, setting),
          { kind: 'link', name: `Change ${setting.name}` }))));
    const toggle = () => {
      this.#showsDefaults = !this.#showsDefaults;
      repaint();
    };
    const offer = this.#showsDefaults ? 'Hide defaults' : 'Show all settings';
    return [
      table(['Name', 'Value', ''], rows),
      h('p', {}, button(offer, toggle, { kind: 'link' })),
    ];
  }
}
