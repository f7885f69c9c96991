// The text of xvm explain in its parts. Its --json has only the agent's raw decisions.

/**
 * Text of any other form ends up in `rest`, so nothing is lost.
 * @param {string} text
 */
export function explanationOf(text) {
  const [headline, ...lines] = text.split('\n');
  /** @type {{title: string, lines: string[]}[]} */
  const sections = [];
  for (; lines.length > 0; lines.shift()) {
    const [, title, line] = /^ {2}(?:(\w[\w ]*):| ) *(.+)/.exec(lines[0]) ?? [];
    if (title) sections.push({ title, lines: [] });
    if (!line || sections.length === 0) break;
    sections.at(-1)?.lines.push(line);
  }
  return { headline, sections, rest: lines.join('\n').trim() };
}
