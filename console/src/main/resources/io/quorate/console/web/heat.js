// The heat map: which keys are read and written, and when.

import { bytes, field, get, poll, server } from './api.js';
import { el, fill } from './dom.js';
import { SPANS, amount, axisStart, boundary, clock, size, storedRange } from './format.js';
import { HeatMap } from './heatmap.js';
import { table } from './table.js';

const METRICS = {
  read_keys: { title: 'Reads', write: value => `${amount(value)} keys/s` },
  written_keys: { title: 'Writes', write: value => `${amount(value)} keys/s` },
  read_bytes: { title: 'Bytes read', write: value => `${size(value)}/s` },
  written_bytes: { title: 'Bytes written', write: value => `${size(value)}/s` },
};
const BUSIEST = 8;

/** Which region it is and who leads it. */
function owner({ region, regions, leader_store: leader }) {
  if (region === undefined) return `${regions} regions`;
  return `region ${region}${leader ? `, led by store ${leader}${server(leader)}` : ', without a leader'}`;
}

const ONLY_ROOT = 'Only the cluster root sees the heat map, because it shows the keys of all users.';

function reasonForNoRows({ rows, columns }) {
  if (!columns.length) return 'The first values appear half a minute after the placement driver has started to lead.';
  return rows.length ? 'Nothing is read or written now.' : ONLY_ROOT;
}

export function open(main, at, { failed, recovered }) {
  const names = Object.keys(METRICS);
  let metric = sessionStorage.getItem('quorate.metric') ?? names[0];
  let zoom = {};
  let data;
  const buttons = el('div.tabs', { role: 'group', 'aria-label': 'Load' });
  const span = el('select', { 'aria-label': 'Time' }, Object.keys(SPANS).map(name => el('option', {}, name)));
  const back = el('button', { type: 'button', hidden: true, onclick: () => apply({}) }, 'Show all keys and times');
  const legend = el('span.legend');
  const tip = el('div.tip', { hidden: true, role: 'tooltip' });
  const busiest = el('div.wide');
  const map = new HeatMap({
    hover(cell, event) {
      tip.hidden = !cell;
      if (!cell) return;
      const row = data.rows[cell.row];
      const { from, to, loads } = data.columns[cell.column];
      fill(tip, el('strong', {}, METRICS[metric].write(loads[cell.row]), row.regions > 1 && ' in each region'),
        el('div', {}, storedRange(row.start, row.end, row.regions)),
        el('div', {}, owner(row)), el('div.dim', {}, `${clock(from, true)} to ${clock(to, true)}`));
      tip.style.left = `${Math.min(event.clientX + 14, innerWidth - tip.offsetWidth - 8)}px`;
      tip.style.top = `${Math.min(event.clientY + 14, innerHeight - tip.offsetHeight - 8)}px`;
    },
    zoom({ rows: [first, last], from, to }) {
      apply({ from, to, start: data.rows[first].start, end: data.rows[last].end });
    },
    open({ row }) {
      const { region, start } = data.rows[row];
      location.hash = region === undefined ? `#/regions?${new URLSearchParams({ search: boundary(start) })}` : `#/regions/${region}`;
    },
  });

  function apply(next) {
    zoom = next;
    back.hidden = zoom.from === undefined;
    reading.now();
  }

  function choose(name) {
    metric = name;
    sessionStorage.setItem('quorate.metric', name);
    drawMetrics();
    reading?.now();
  }

  function drawMetrics() {
    fill(buttons, names.map(name => el('button', {
      type: 'button', 'aria-pressed': String(name === metric), onclick: () => choose(name), 'data-metric': name,
    }, METRICS[name].title)));
  }

  span.addEventListener('change', () => apply({}));
  const escape = event => event.key === 'Escape' && !document.querySelector('dialog') && apply({});
  document.addEventListener('keydown', escape);
  main.append(el('div.bar', {}, el('h1', {}, 'Heat map'), buttons, span, back, legend), map.canvas, tip,
    el('section', {}, el('h2', {}, 'Busiest now'), busiest));
  drawMetrics();

  const reading = poll(async signal => {
    const now = Date.now();
    let from = zoom.from ?? now - SPANS[span.value];
    let to = zoom.to ?? now;
    const answer = await get('/load', {
      metric, rows: 256, age_ms: Math.ceil(now - from), until_age_ms: Math.max(0, Math.floor(now - to)),
      ...field('start', zoom.start), ...field('end', zoom.end),
    }, signal);
    const { columns } = answer;
    if (zoom.from === undefined && columns.length) {
      from = axisStart(now - columns[0].age_ms - columns[0].duration_ms, from, now);
      to -= columns.at(-1).age_ms;
    }
    data = {
      from, to,
      rows: answer.rows.map(row => ({ ...row, start: bytes(row, 'start'), end: bytes(row, 'end') })),
      // Neighbours that share a row would look busier than they are.
      columns: columns.map(({ age_ms: age, duration_ms: length, loads }) => ({
        from: now - age - length, to: now - age, loads: loads.map((load, i) => load / Math.max(1, answer.rows[i].regions)),
      })),
    };
    map.show(data);
    const { write } = METRICS[metric];
    fill(legend, 'Of a region: 0', el('span.scale'), write(map.top));
    const last = data.columns.at(-1)?.loads ?? [];
    const rows = data.rows.map((row, i) => ({ ...row, load: last[i] })).filter(({ load }) => load > 0)
      .sort((a, b) => b.load - a.load).slice(0, BUSIEST);
    fill(busiest, table([
      { title: 'Keys', cell: row => storedRange(row.start, row.end, row.regions) },
      { title: METRICS[metric].title, align: 'right', cell: row => write(row.load) },
      { title: 'Region', cell: row => row.region === undefined ? owner(row) : el('a', { href: `#/regions/${row.region}` }, owner(row)) },
    ], rows, reasonForNoRows(data)));
    recovered();
  }, 10000, failure => failure.status === 403 ? fill(busiest, el('p.dim', {}, ONLY_ROOT)) : failed(failure));
  return {
    redraw: () => data && map.show(data),
    close() {
      reading.close();
      map.close();
      document.removeEventListener('keydown', escape);
    },
  };
}
