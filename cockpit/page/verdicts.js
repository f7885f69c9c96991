// The three questions on top of the page. What xvm has not told is never taken for good news.
import { counted, someOf } from './wording.js';

/**
 * @typedef {import('./cluster_state.js').ClusterNode} ClusterNode
 * @typedef {[tone: import('./widgets.js').Tone, word: string, detail: string]} Verdict
 */

/**
 * @param {Situation[]} situations
 * @param {ClusterNode[]} nodes
 * @returns {Verdict}
 */
export function quorumVerdict(situations, nodes) {
  const told = situations.find(({ cluster }) => cluster);
  if (!told) return ['idle', 'Unknown', ''];
  const members = nodes.filter(({ isMember }) => isMember).length;
  const count = `${members} of ${counted(nodes.length, 'node')} online.`;
  if (told.lacks_quorum) return ['danger', 'No quorum', `${count} Nothing starts or recovers.`];
  if (told.quorate === false) return ['warning', 'No quorum', `${count} The cluster ignores that.`];
  if (!told.quorate) return ['idle', 'Unknown', count];
  return [members < nodes.length ? 'warning' : 'success', 'Quorate', count];
}

/**
 * @param {CheckReport | null} report
 * @param {ClusterNode[]} nodes
 * @returns {Verdict}
 */
export function fencingVerdict(report, nodes) {
  /** @param {string} state */
  const named = (state) => someOf(nodes.filter((n) => n.state === state).map((n) => n.name));
  if (report?.fencing === 'off') {
    return ['danger', 'Disabled', 'The guests of a node that does not answer may run twice.'];
  }
  if (report?.fencing === 'no-device') {
    return ['danger', 'No fence device', 'The guests of a failed node stay down.'];
  }
  const [failed, unclean] = ['fencing failed', 'not fenced yet'].map(named);
  if (failed) return ['danger', 'Failed', `Recovery waits until ${failed} is fenced.`];
  if (unclean) return ['warning', 'Pending', `Recovery waits until ${unclean} is fenced.`];
  // Findings have no topic, so these are known by their words.
  const flaw = report?.findings.find(({ text }) =>
    /cannot be fenced|fence device|stonith-enabled|(startup-|requires=.*)fencing/.test(text));
  if (flaw) return ['warning', 'At risk', flaw.text];
  if (report?.fencing !== 'on') return ['idle', 'Unknown', ''];
  return ['success', 'Enabled', 'A lost node is fenced before its guests restart.'];
}

/**
 * @param {CheckReport} report
 * @returns {Verdict}
 */
export function survivalVerdict({ guests }) {
  const enabled = guests.filter(({ recovers }) => recovers !== 'disabled');
  if (enabled.length === 0) return ['idle', 'Nothing to recover', 'No enabled guest is protected.'];
  const safe = enabled.filter(({ recovers }) => recovers === 'yes').length;
  const count = `${safe} of ${enabled.length} enabled guests would recover.`;
  if (safe === enabled.length) return ['success', 'All guests recover', count];
  const lost = enabled.filter(({ recovers }) => recovers === 'no').map(({ resource }) => resource);
  if (lost.length === 0) return ['warning', 'Uncertain', count];
  return ['danger', 'Guests stay down', `${count} At risk: ${someOf(lost)}.`];
}
