// What the page shows of `xvm history` instead: it has availability, and no verdict or claims.
function drawHistoryHead() {
  document.title = run.origin.name;
  document.body.classList.add('of-history');
  $('title').textContent = run.origin.name;
  const facts = [
    run.bars.length + run.happenings.length === 0
      ? 'Nothing has been recorded.'
      : `${clock(0, 1e6)} to ${clock(run.end, 1e6)}, in this browser's time zone`,
    ...run.history.not_asked.map((node) => `Could not ask ${node}: its latest events may be missing.`),
  ];
  $('about').innerHTML = facts.map((fact) => tag('span', {}, escaped(fact))).join('');
  const states = { executing: 'running', dead: 'down', defined: 'stopped on request' };
  const bars = Object.entries(states).map(([state, text]) => swatch(`copy ${state}`, text));
  $('legend').innerHTML =
    legendLine('Guest', bars) + legendLine('Marks', ['fault', 'repair', 'command'].map(markSwatch));
  drawHelp(['v', 'c C', 's']);
  const line = (cell, texts) => tag('tr', {}, texts.map((t) => tag(cell, {}, escaped(t))).join(''));
  const head = line('th', ['Resource', 'Availability', 'Downtime']);
  const lines = run.history.availability.map((texts) => line('td', texts)).join('');
  $('moment').innerHTML = `<table><thead>${head}</thead><tbody>${lines}</tbody></table>`;
  $('moment-name').textContent = 'Availability';
}
