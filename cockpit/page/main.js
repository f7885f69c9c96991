// The page: its tabs, and which questions to xvm each of them keeps asking.
import { Activity } from './activity.js';
import { Changes } from './changes.js';
import { CheckTab } from './check_tab.js';
import { Cluster } from './cluster.js';
import { Controls } from './controls.js';
import { h, paintWith, render, repaint } from './dom.js';
import { filterField } from './filter.js';
import { GuestPage } from './guest_page.js';
import { HistoryTab } from './history_tab.js';
import { overview } from './overview.js';
import { PlanDialog } from './plan_dialog.js';
import { followTheme } from './theme.js';
import { notice } from './widgets.js';

const check = new CheckTab();
const history = new HistoryTab();
const cluster = new Cluster(check.poll);
/** @type {GuestPage | null} */
let guestPage = null;

/** These are asked seldom, but again whenever the status shows a change. */
const costlyPolls = () =>
  [check.poll, cluster.capacity, cluster.hosts, history.poll, ...guestPage?.polls ?? []];

const changes = new Changes((isConfiguration) => {
  cluster.status.hurry();
  if (!isConfiguration) return;
  cluster.jobs.hurry();
  for (const poll of costlyPolls()) poll.outdate();
  repaint();
});

const activity = new Activity(() => {
  for (const poll of [cluster.status, cluster.jobs, ...costlyPolls()]) poll.expire();
});
const dialog = new PlanDialog((order, planned) => activity.begin(order, planned));
const controls = new Controls((one) => dialog.open(one), (subject) => activity.isBusy(subject));

const tabs = new Map([['', 'Overview'], ['check', 'Failover check'], ['history', 'History']]);

/** @param {string} tab */
function header(tab) {
  const links = [...tabs].map(([path, title]) =>
    h('a', { href: `#/${path}`, 'aria-current': path === tab && 'page' }, title));
  return h('header', {},
    h('nav', { 'aria-label': 'High availability' }, links), filterField(!guestPage));
}

/**
 * @param {string} tab
 * @returns {import('./dom.js').Child[]}
 */
function body(tab) {
  const content = guestPage ? guestPage.view()
    : tab === 'check' ? check.view()
    : tab === 'history' ? history.view(cluster.status.data)
    : overview(cluster, controls);
  const key = `/${tab}/${guestPage?.resource ?? ''}`;
  return [activity.view(cluster.guests), h('main', { key }, content), dialog.view()];
}

/** @param {string | undefined} resource */
function openGuest(resource) {
  if (resource === guestPage?.resource) return;
  for (const poll of guestPage?.polls ?? []) poll.pace(0);
  guestPage = resource ? new GuestPage(resource, cluster, controls) : null;
}

/** @param {string} tab */
function pace(tab) {
  const { status, capacity, hosts, jobs } = cluster;
  status.pace(activity.isBusy() ? 1_000 : tab === '' ? 5_000 : 60_000);
  // Where xvm status fails, as without administrative access, the others would too.
  const isWatched = tab === '' && status.data !== null;
  check.poll.pace(tab === 'check' ? Infinity : isWatched ? 300_000 : 0);
  for (const poll of [capacity, hosts, jobs]) poll.pace(isWatched && !guestPage ? 60_000 : 0);
  changes.follow(status.data !== null && !cockpit.hidden);
  history.poll.pace(tab === 'history' ? 60_000 : 0);
  for (const poll of guestPage?.polls ?? []) poll.pace(isWatched ? 30_000 : 0);
}

function paint() {
  const [path = '', resource] = cockpit.location.path;
  const tab = tabs.has(path) ? path : '';
  openGuest(path === 'guest' ? resource : undefined);
  pace(tab);
  try {
    if (cluster.update()) for (const poll of costlyPolls()) poll.outdate();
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
cockpit.addEventListener('visibilitychange', repaint);
paintWith(paint);
