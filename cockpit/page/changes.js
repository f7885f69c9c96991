// Hears from `xvm follow` whenever Pacemaker's configuration or status changes. The polls go on
// without it, only slower.
const RETRY_MS = 30_000;

export class Changes {
  /** @type {CockpitProcess | null} */
  #process = null;
  #notBeforeMs = 0;
  #hear;

  /** @param {(isConfiguration: boolean) => void} hear */
  constructor(hear) {
    this.#hear = hear;
  }

  /** @param {boolean} isWanted */
  follow(isWanted) {
    if (!isWanted) this.#process?.close('cancelled');
    if (isWanted && !this.#process && performance.now() >= this.#notBeforeMs) this.#run();
  }

  async #run() {
    this.#process = cockpit.spawn(['xvm', 'follow'], { superuser: 'require', err: 'message' });
    try {
      await this.#process.stream((text) => {
        if (text.trim()) this.#hear(text.includes('configuration'));
      });
    } catch (failure) {
      if (/** @type {CockpitFailure} */ (failure).problem === 'cancelled') {
        this.#process = null;
        return;
      }
    }
    this.#process = null;
    this.#notBeforeMs = performance.now() + RETRY_MS;
  }
}
