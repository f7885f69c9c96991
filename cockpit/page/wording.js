// Times, numbers, lists and xvm's enumerations as text.

const clock = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'medium' });

/** @param {number} ms since 1970 */
export const timeText = (ms) => (Number.isFinite(ms) ? clock.format(ms) : '?');

const timeOfDay = new Intl.DateTimeFormat(undefined, { timeStyle: 'medium' });

/** @param {number} ms since 1970 */
export const clockText = (ms) => timeOfDay.format(ms);

export const optionTexts = new Map([
  ['--allow-reboot', 'Accept that guests are rebooted'],
  ['--allow-stop', 'Accept that guests are stopped'],
  ['--allow-unlocked-disks', 'Accept that only the cluster keeps a second writer from its disks'],
  ['--stay', 'Leave those guests where they are'],
]);

/**
 * A sentence of xvm for somebody who has a checkbox, and no command line.
 * @param {string} text
 */
export const inPageWords = (text) => text
  .replace(/\b(add|pass)(?= --allow-)/g, 'tick')
  .replace(/--allow-[a-z-]+/g, (flag) =>
    (optionTexts.has(flag) ? `“${optionTexts.get(flag)}”` : flag));

/**
 * The page has added that option, and nobody has typed it.
 * @param {string} text
 */
export const eventText = (text) => text.replaceAll(' --json', '');

/** @param {number} ms */
export function durationText(ms) {
  if (ms < 1000) return ms === 0 ? '0 s' : `${ms} ms`;
  const s = Math.round(ms / 1000);
  if (s < 120) return `${s} s`;
  if (s < 7200) return `${Math.floor(s / 60)} min ${s % 60} s`;
  const hours = Math.floor(s / 3600);
  if (hours < 48) return `${hours} h ${Math.floor(s / 60) % 60} min`;
  return `${Math.floor(hours / 24)} d ${hours % 24} h`;
}

/** @param {number} mib */
export const sizeText = (mib) => (mib < 1024 ? `${mib} MiB` : `${+(mib / 1024).toFixed(1)} GiB`);

/**
 * Rounded down: only a guest that was never down has 100%.
 * @param {Availability} availability
 */
export const availabilityText = ({ ppm, estimated }) =>
  `${estimated ? '≈ ' : ''}${(Math.floor(ppm / 10) / 1000).toFixed(3)}%`;

/** @param {GuestOutlook} guest */
export function fateText({ recovers, recovers_on: node }) {
  if (recovers === 'yes') return `restarts on ${node}`;
  if (recovers === 'no') return 'does not recover';
  if (recovers === 'stopped') return 'is not running';
  return recovers === 'disabled' ? 'is disabled' : recovers;
}

/**
 * @param {number} count
 * @param {string} noun
 */
export const counted = (count, noun) => `${count} ${noun}${count === 1 ? '' : 's'}`;

/** @param {string[]} names */
export const someOf = (names) =>
  names.length > 4 ? `${names[0]} and ${names.length - 1} others` : names.join(', ');

/** The order of names: vm2 before vm10. */
export const byName = new Intl.Collator(undefined, { numeric: true }).compare;
