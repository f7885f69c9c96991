// What the page concludes from xvm's answers, and the command lines that it makes. No browser.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { guestsOf, nodesOf, summaryOf } from '../page/cluster_state.js';
import { consoleLink } from '../page/console_link.js';
import { explanationOf } from '../page/explanation.js';
import { LastKnown } from '../page/last_known.js';
import * as operations from '../page/operations.js';
import { Order } from '../page/order.js';
import { fencingVerdict, quorumVerdict, survivalVerdict } from '../page/verdicts.js';
import { inPageWords } from '../page/wording.js';
import { ask } from '../page/xvm.js';

const node = (name, activity, more) =>
  ({ node: name, guest: { activity }, asked: true, member: true, trouble: '', lacks: [], ...more });

/** A guest that runs on n1. */
const situation = (n2 = {}, more = {}) => ({
  resource: 'web', domain: 'web', asked_on: 'n1', cluster: 'Pacemaker', order: 'serve',
  nodes: [node('n1', 'running'), node('n2', 'inactive', n2)],
  claim: { trouble: '', claim: { state: 'held', owner: 'n1' } }, remarks: [], errors: [], ...more,
});
const dead = { guest: { activity: 'unknown' }, member: false, trouble: 'no route' };
const nodesWith = (n2) => nodesOf(guestsOf([situation(n2)]));

/** Returns the command lines that are run from now on. */
function xvmAnswers(output, status = 0, message = '') {
  const calls = [];
  const stream = async (hear) => {
    hear(output);
    if (status !== 0) throw { exit_status: status, message };
  };
  globalThis.cockpit = { spawn: (argv) => calls.push(argv) && { stream } };
  return calls;
}

test('the state and the problems are those of xvm', () => {
  const guests = guestsOf([situation({}, { state: 'frozen', problems: [], remarks: ['n2: x'] })]);
  assert.equal(summaryOf(guests), '1 frozen');
});

test('with an older xvm, too, a dead node flags no guest elsewhere', () => {
  for (const remark of ['n2: not fenced yet; no route', 'n2: offline or fenced; no route']) {
    assert.deepEqual(guestsOf([situation(dead, { remarks: [remark, 'own'] })])[0].problems, ['own']);
  }
});

test('a node has each of its faults once, and none that is of one guest', () => {
  const faults = [{ text: 'disk full' }, { text: 'frozen', resource: 'web' }];
  const guests = guestsOf([
    situation({ faults }, { remarks: ['n2: disk full', 'n2: frozen'] }),
    situation({ faults: [faults[0], { text: 'no uplink' }] }),
  ]);
  assert.deepEqual(guests[0].problems, ['n2: frozen']);
  assert.deepEqual(nodesOf(guests).map((one) => [one.state, ...one.faults]),
    [['online'], ['unhealthy', 'disk full', 'no uplink']]);
});

test('only a node that is in the cluster and answers can be drained', () => {
  for (const [seen, ...expected] of [
    [{}, 'online', true],
    [{ ...dead, member: true }, 'not answering', false],
    [{ standby: true }, 'standby', false],
    [{ pending: true }, 'pending', false],
    [dead, 'offline', false],
    [{ unclean: true }, 'not fenced yet', false],
    [{ ...dead, unclean: true, failed_fencing: true }, 'fencing failed', false],
  ]) {
    const { state, canDrain } = nodesWith(seen)[1];
    assert.deepEqual([state, canDrain], expected);
  }
});

test('quorum is claimed only if xvm says so', () => {
  const toneWith = (more, n2) => quorumVerdict([situation(n2, more)], nodesWith(n2))[0];
  assert.equal(toneWith({ quorate: true }), 'success');
  assert.equal(toneWith({ quorate: true }, dead), 'warning');
  assert.equal(toneWith({ quorate: false, lacks_quorum: true }), 'danger');
  assert.equal(toneWith({ quorate: false, lacks_quorum: false }), 'warning');
  assert.equal(toneWith({ quorate: null, lacks_quorum: false }), 'idle');
  assert.equal(toneWith({}), 'idle');
});

test('fencing is good only without a doubt', () => {
  const wordWith = (fencing, n2, ...findings) =>
    fencingVerdict({ fencing, findings }, nodesWith(n2))[1];
  assert.deepEqual(['on', 'off', 'no-device', undefined].map((fencing) => wordWith(fencing)),
    ['Enabled', 'Disabled', 'No fence device', 'Unknown']);
  assert.equal(wordWith('on', { unclean: true }), 'Pending');
  assert.equal(wordWith('on', {}, { text: 'n1 cannot be fenced: timeout' }), 'At risk');
});

test('the cluster survives only if every enabled guest does', () => {
  const toneWith = (...all) => survivalVerdict({ guests: all.map((recovers) => ({ recovers })) })[0];
  assert.deepEqual(['disabled', 'unknown', 'stopped', 'no'].map((one) => toneWith('yes', one)),
    ['success', 'warning', 'warning', 'danger']);
  assert.equal(toneWith('disabled'), 'idle');
});

test('a consent is offered when xvm asks for it, and does not outlive its plan', () => {
  const order = new Order(operations.change('web', { name: 'uri', value: 'a' }));
  assert.deepEqual(order.offeredOptions(''), []);
  assert.deepEqual(order.offeredOptions('add --allow-reboot'), ['--allow-reboot']);
  const consented = order.withToggled('--allow-reboot');
  assert.deepEqual(consented.words, ['set', '--allow-reboot']);
  assert.deepEqual(consented.withValue('value', 'b').words, ['set']);
});

test('a rule takes the names that its kind needs', () => {
  const apart = new Order(operations.addRule('web', ['db'], ['n1', 'n2']));
  assert.equal([...apart.words, ...apart.names].join(' '), 'rule --should add apart web db');
  const only = apart.withValue('kind', 'only');
  assert.equal(only.isComplete, false);
  assert.deepEqual(only.withValue('nodes', 'n1\nn2').names, ['add', 'only', 'web', 'n1', 'n2']);
});

test('the removal of a constraint names all of its rules', () => {
  const rules = [{ id: 'set', text: 'a' }, { id: 'other', text: 'b' }, { id: 'set', text: 'c' }];
  assert.equal(operations.removeRule('web', 'set', rules).about, 'Removes: a; c.');
});

test('a typed name is no option, and the summary of protect is kept', async () => {
  const calls = xvmAnswers('{"summary": "protected", "needs_attention": true}', 3);
  const { data } = await new Order(operations.protect(), { guest: '--all' }).carryOut();
  assert.deepEqual(calls, [['xvm', 'protect', '--json', '--', '--all']]);
  assert.deepEqual([data.text, data.needs_attention], ['protected', true]);
});

test('an operation whose channel is closed has not failed', async () => {
  for (const [failure, isLost] of [[{ problem: 'disconnected' }, true], [{ exit_signal: 15 }, true],
    [{ problem: 'access-denied' }, false], [{ exit_status: 1 }, false]]) {
    globalThis.cockpit = { spawn: () => ({ stream: () => Promise.reject({ message: '', ...failure }) }) };
    assert.equal((await new Order(operations.stop('web')).carryOut()).isLost, isLost);
  }
});

test('a late member keeps its guests for a minute, a lost one not at all', () => {
  const late = (more) => situation({}, { state: 'unknown', problems: ['late'],
    nodes: [node('n1', 'unknown', { online: true, ...more }), node('n2', 'inactive')] });
  const known = new LastKnown();
  const shown = (one, ms) => guestsOf([one], (guest) => known.of(guest, ms))[0];
  shown(situation(), 0);
  assert.equal(shown(late(), 5_000).state, 'running');
  assert.match(shown(late(), 5_000).tags[0], /^last seen /);
  assert.equal(shown(late({ unclean: true }), 5_000).state, 'unknown');
  assert.equal(shown(late(), 61_000).state, 'unknown');
});

test('a refusal names the checkbox', () => {
  assert.equal(inPageWords('add --allow-reboot'), 'tick “Accept that guests are rebooted”');
});

test('protect offers the consent that it asks for', async () => {
  const calls = xvmAnswers('', 1, 'xvm: cannot protect db: ... add --allow-unlocked-disks');
  const order = new Order(operations.protect('db'));
  const offered = order.offeredOptions((await order.dryRun()).error);
  assert.deepEqual(offered, ['--allow-unlocked-disks']);
  await order.withToggled(offered[0]).carryOut();
  assert.deepEqual(calls[1], ['xvm', 'protect', '--allow-unlocked-disks', '--json', 'db']);
});

test('a refusal is no list of settings', async () => {
  xvmAnswers('{"error": "no such guest"}', 1);
  assert.deepEqual(await ask(['set'], ['web']), { data: null, error: 'xvm: no such guest' });
});

test('no line of an explanation is lost', () => {
  assert.deepEqual(explanationOf('web: runs\n  to do now: a: b\n             c: d\n\nrest\n'),
    { headline: 'web: runs', sections: [{ title: 'to do now', lines: ['a: b', 'c: d'] }],
      rest: 'rest' });
  assert.equal(explanationOf('web\nof another\n  form: x').rest, 'of another\n  form: x');
});

test('the console is on the node of the guest, under its name in libvirt', () => {
  const [guest] = guestsOf([situation({}, { asked_on: 'n2', domain: 'a&b' })]);
  assert.equal(consoleLink(guest).attributes.href,
    'https://n1:9090/machines#/vm/console?name=a%26b&connection=system');
  assert.equal(consoleLink({ ...guest, nodes: ['no/host'] }), null);
});
