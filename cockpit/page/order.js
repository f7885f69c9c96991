import { xvm } from './xvm.js';

const CONSENTS = ['--allow-reboot', '--allow-stop', '--allow-unlocked-disks'];
export const PLAN_TIMEOUT_MS = 300_000;

/** An operation, and what was chosen for it. It never changes, so a plan belongs to one order. */
export class Order {
  /**
   * @param {import('./operations.js').Operation} operation
   * @param {import('./operations.js').Values} chosen
   * @param {string[]} options
   */
  constructor(operation, chosen = {}, options = []) {
    this.operation = operation;
    this.options = options;
    this.fields = operation.fields?.(chosen) ?? [];
    this.values = Object.fromEntries(this.fields.map(({ name, initial, choices, isMultiple }) =>
      [name, chosen[name] ?? initial ?? (isMultiple ? '' : choices?.[0]?.[0] ?? '')]));
    this.title = operation.title?.(this.values) ?? `${operation.verb} ${operation.subject}`;
    this.words = [...operation.words(this.values), ...options];
    this.names = operation.names?.(this.values) ?? [operation.subject];
    this.isComplete = this.fields.every(({ name, isOptional }) => isOptional || this.values[name]);
    this.isDisruptive = operation.isDisruptive || options.some((one) => CONSENTS.includes(one));
  }

  /**
   * A consent was given to another plan, so it is asked for again.
   * @param {string} name
   * @param {string} value
   */
  withValue(name, value) {
    return new Order(this.operation, { ...this.values, [name]: value });
  }

  /** @param {string} option */
  withToggled(option) {
    const others = this.options.filter((one) => one !== option);
    const options = this.options.includes(option) ? others : [...others, option];
    return new Order(this.operation, this.values, options);
  }

  /** @param {string} refusal of the dry run, which names the consent that it lacks */
  offeredOptions(refusal) {
    const asked = CONSENTS.filter((option) => refusal.includes(option));
    return [...new Set([...(this.operation.options ?? []), ...this.options, ...asked])];
  }

  dryRun() {
    return this.#run([...this.words, '--dry-run'], PLAN_TIMEOUT_MS);
  }

  carryOut() {
    return this.#run(this.words);
  }

  /**
   * @param {string[]} words
   * @param {number} [timeoutMs]
   * @returns {Promise<import('./xvm.js').Answer<Outcome>>}
   */
  async #run(words, timeoutMs) {
    const answer = await xvm(words, this.names, timeoutMs);
    if (!answer.data || !this.operation.hasLongSummary) return answer;
    return { ...answer, data: { ...answer.data, text: answer.data.summary, summary: '' } };
  }
}
