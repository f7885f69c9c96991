// Runs xvm as root, and turns its end into JSON, one line of error, or both.

/**
 * @template T
 * @typedef {{data: T | null, error: string}} Answer
 */

const NEEDS_ATTENTION = 3;

const problems = new Map([
  ['access-denied', 'This page needs administrative access. Turn it on at the top of the window.'],
  ['not-found', 'The command xvm is not installed on this host.'],
  ['timeout', 'xvm did not answer in time.'],
]);

/** @param {CockpitFailure} failure */
function lineOf(failure) {
  if (failure.problem) {
    return problems.get(failure.problem) ?? `Cannot run xvm: ${failure.message}`;
  }
  // Libraries write to standard error as well.
  const lines = failure.message.split('\n').filter((line) => line.trim() !== '');
  return lines.find((line) => line.startsWith('xvm: ')) ?? lines[0] ?? 'xvm failed.';
}

/** @param {string} text */
function parse(text) {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

/**
 * Never rejects.
 * @param {string[]} words the command and its options
 * @param {string[]} names of guests and nodes, which must not be taken for options
 * @param {number} [timeoutMs] only for commands that change nothing
 * @returns {Promise<Answer<any>>}
 */
export async function xvm(words, names = [], timeoutMs) {
  // Only where it is needed: the history does not record what follows "--".
  const divider = names.some((name) => name.startsWith('-')) ? ['--'] : [];
  const argv = ['xvm', ...words, '--json', ...divider, ...names];
  const process = cockpit.spawn(argv, { superuser: 'require', err: 'message' });
  const timer = timeoutMs && setTimeout(() => process.close('timeout'), timeoutMs);
  let output = '';
  let error = '';
  try {
    await process.stream((text) => void (output += text));
  } catch (thrown) {
    const failure = /** @type {CockpitFailure} */ (thrown);
    if (failure.exit_status !== NEEDS_ATTENTION) error = lineOf(failure);
  }
  clearTimeout(timer);
  const data = parse(output);
  if (data?.error) error = `xvm: ${data.error}`;
  if (data === null) error ||= `xvm ${words[0]} printed no valid JSON.`;
  return { data, error };
}
