// The way to a guest's console in cockpit-machines, which knows only the guests of its own host.
import { h } from './dom.js';

/** @param {import('./cluster_state.js').Guest} guest */
export function consoleLink({ nodes, situation: { domain, asked_on: here } }) {
  if (nodes.length !== 1) return null;
  const [node] = nodes;
  const path = `/machines#/vm/console?name=${encodeURIComponent(domain)}&connection=system`;
  if (node !== here) {
    if (!/^\w[\w.-]*$/.test(node)) return null;
    const href = `https://${node}:9090${path}`;
    return h('a', { id: 'console', href, target: '_blank', rel: 'noopener noreferrer' },
      `Console on ${node}`);
  }
  if (!cockpit.manifests.machines) {
    return h('span', { class: 'note' }, 'For its console, install cockpit-machines.');
  }
  /** @param {Event} event */
  const click = (event) => {
    event.preventDefault();
    cockpit.jump(path);
  };
  return h('a', { id: 'console', href: path, on: { click } }, 'Console');
}
