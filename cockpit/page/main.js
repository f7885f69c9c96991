// The page: its tabs, and which questions to xvm each of them keeps asking.
import { Activity } from './activity.js';
import { CheckTab } from './check_tab.js';
import { guestsOf } from './cluster_state.js';
import { h, paintWith, render, repaint } from './dom.js';
import { filterField } from './filter.js';
import { HistoryTab } from './history_tab.js';
import { overview } from './overview.js';
import { PlanDialog } from './plan_dialog.js';
import { Poll } from './poll.js';
import { followTheme } from './theme.js';
import { notice } from './widgets.js';
import { xvm } from './xvm.js';

/** @type {Poll<Situation[]>} */
const status = new Poll(() => xvm(['status'], [], 60_000));
const check = new CheckTab();
const history = new HistoryTab();
const activity = new Activity(() => {
  for (const poll of [status, check.poll, history.poll]) poll.expire();
});
const dialog = new PlanDialog((order, planned) => activity.begin(order, planned));

/** @type {import('./overview.js').Controls} */
const controls = {
  propose: (operation) => dialog.open(operation),
  isBusy: (subject) => activity.isBusy(subject),
};

const tabs = new Map([['', 'Overview'], ['check', 'Failover check'], ['history', 'History']]);

/** @param {string} tab */
function header(tab) {
  const links = [...tabs].map(([path, title]) =>
    h('a', { href: `#/${path}`, 'aria-current': path === tab && 'page' }, title));
  return h('header', {}, h('nav', { 'aria-label': 'High availability' }, links), filterField());
}

/**
 * @param {string} tab
 * @returns {import('./dom.js').Child[]}
 */
function body(tab) {
  const guests = guestsOf(status.data ?? []);
  const content = tab === 'check' ? check.view()
    : tab === 'history' ? history.view()
    : overview(status, guests, controls);
  return [activity.view(guests), h('main', { key: `/${tab}` }, content), dialog.view()];
}

function paint() {
  const [path = ''] = cockpit.location.path;
  const tab = tabs.has(path) ? path : '';
  status.pace(activity.isBusy() ? 1_000 : tab === '' ? 5_000 : 0);
  check.poll.pace(tab === 'check' ? Infinity : 0);
  history.poll.pace(tab === 'history' ? 60_000 : 0);
  try {
    render(document.body, [header(tab), ...body(tab)]);
    dialog.settle(/** @type {HTMLDialogElement} */ (document.querySelector('dialog')));
  } catch (error) {
    // Otherwise the last state would stay on the screen as if it were current.
    const line = `Cannot show the answer of xvm: ${error}`;
    render(document.body, [header(tab), h('main', {}, notice('danger', line))]);
  }
}

followTheme();
cockpit.addEventListener('locationchanged', repaint);
paintWith(paint);
