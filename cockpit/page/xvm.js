// Runs xvm as root, and turns its end into JSON or text, one line of error, or both.

/**
 * @template T
 * @typedef {object} Answer
 * @property {T | null} data
 * @property {string} error
 * @property {boolean} [isDenied] for lack of administrative access
 * @property {boolean} [isLost] xvm may have begun, but its end is not known
 * @property {boolean} [isUnsupported] this xvm does not know the command line
 */

const WRONG_USAGE = 2;
const NEEDS_ATTENTION = 3;
export const QUESTION_TIMEOUT_MS = 60_000;

const problems = new Map([
  ['access-denied', 'This page needs administrative access. Turn it on at the top of the ' +
    'window. If you cannot, log in as a user who may use sudo.'],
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
 */
async function run(words, names, timeoutMs) {
  // Only where it is needed: the history does not record what follows "--".
  const divider = names.some((name) => name.startsWith('-')) ? ['--'] : [];
  const argv = ['xvm', ...words, ...divider, ...names];
  const process = cockpit.spawn(argv, { superuser: 'require', err: 'message' });
  const timer = timeoutMs && setTimeout(() => process.close('timeout'), timeoutMs);
  let output = '';
  /** @type {CockpitFailure | null} */
  let failure = null;
  try {
    await process.stream((text) => void (output += text));
  } catch (thrown) {
    failure = /** @type {CockpitFailure} */ (thrown);
  }
  clearTimeout(timer);
  const needsAttention = failure?.exit_status === NEEDS_ATTENTION;
  return {
    output,
    error: failure && !needsAttention ? lineOf(failure) : '',
    isUnsupported: failure?.exit_status === WRONG_USAGE,
    isDenied: failure?.problem === 'access-denied',
    isLost: Boolean(failure?.problem ? !problems.has(failure.problem) : failure?.exit_signal),
  };
}

/** @type {(words: string[], names: string[], timeoutMs?: number) => Promise<Answer<string>>} */
export async function xvmText(words, names, timeoutMs) {
  const { output, ...end } = await run(words, names, timeoutMs);
  return { ...end, data: end.error && !output ? null : output };
}

/** @type {(words: string[], names?: string[], timeoutMs?: number) => Promise<Answer<any>>} */
export async function xvm(words, names = [], timeoutMs) {
  const { output, error, ...end } = await run([...words, '--json'], names, timeoutMs);
  const data = parse(output);
  if (data !== null) return { data, error: data.error ? `xvm: ${data.error}` : error };
  return { data, error: error || `xvm ${words[0]} printed no valid JSON.`, ...end };
}

/**
 * For commands that only show. Some refuse with the JSON of an operation, which is no answer.
 * @type {(words: string[], names?: string[]) => Promise<Answer<any>>}
 */
export async function ask(words, names) {
  const answer = await xvm(words, names, QUESTION_TIMEOUT_MS);
  return answer.data?.error ? { ...answer, data: null } : answer;
}
