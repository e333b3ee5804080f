// All regions in one table.

import { bytes, get, poll, server } from './api.js';
import { el } from './dom.js';
import { amount, borders, boundary, count, plain, size, state } from './format.js';
import { locate } from './namespace.js';
import { LongTable } from './table.js';

const SEVERITY = ['leaderless', 'read_only', 'replica_down', 'replica_behind', 'ok'];

const COLUMNS = [
  { title: 'Range', width: 'minmax(16rem, 1fr)', by: row => row.order, cell: borders },
  { title: 'Region', width: '5rem', align: 'right', by: row => row.region, cell: row => String(row.region) },
  { title: 'State', width: '7.5rem', by: row => SEVERITY.indexOf(row.state), cell: row => state(row.state) },
  { title: 'Leader', width: '4.5rem', align: 'right', by: row => row.leader_store ?? 0, cell: row => row.leader_store ? `s${row.leader_store}${server(row.leader_store)}` : '–' },
  { title: 'Stores', width: '7rem', by: row => row.stores.join(' '), cell: row => row.stores.map(store => `s${store}`).join(' ') },
  { title: 'Size', width: '6rem', align: 'right', by: row => row.bytes, cell: row => row.restricted ? '–' : row.uncounted ? 'unknown' : size(row.bytes) },
  { title: 'Keys', width: '6rem', align: 'right', by: row => row.keys, cell: row => row.restricted ? '–' : row.uncounted ? 'unknown' : count(row.keys) },
  { title: 'Reads/s', width: '5.5rem', align: 'right', by: row => row.read_keys_per_second ?? 0, cell: row => amount(row.read_keys_per_second ?? 0) },
  { title: 'Writes/s', width: '5.5rem', align: 'right', by: row => row.written_keys_per_second ?? 0, cell: row => amount(row.written_keys_per_second ?? 0) },
];

/** Both ends of a region's range. Made only when it is searched for. */
function text(row) {
  row.text ??= `${boundary(bytes(row, 'start'))}\n${plain(locate(bytes(row, 'end')).key)}`.toLowerCase();
  return row.text;
}

/** Whether a region fits all words: its number, a store such as s2, a state, or a part of its first or last key. */
function fits(row, words) {
  return words.every(word => String(row.region) === word || row.stores.some(store => `s${store}` === word || server(store).toLowerCase() === ` (${word})`)
    || row.state.replace('_', ' ').startsWith(word) || text(row).includes(word));
}

export function open(main, at, { failed, recovered }) {
  const grid = new LongTable(COLUMNS, {
    label: 'Regions', id: row => row.region, open: row => { location.hash = `#/regions/${row.region}`; },
  });
  const found = el('span.dim');
  const search = el('input', {
    type: 'search', title: 'A number, a namespace, a part of a key, s2 or a server\'s name, or a state', placeholder: 'Number, key, store or state', 'aria-label': 'Search regions', spellcheck: 'false',
    oninput: () => filter(),
  });
  search.value = at.parameters.get('search') ?? '';
  let all = [];

  function filter() {
    const words = search.value.toLowerCase().split(/\s+/).filter(Boolean);
    const rows = words.length ? all.filter(row => fits(row, words)) : all;
    grid.show(rows);
    found.textContent = rows.length === all.length
      ? `${count(all.length)} regions` : `${count(rows.length)} of ${count(all.length)} regions`;
  }

  main.append(el('div.bar', {}, el('h1', {}, 'Regions'), search, found), grid.element);
  const reading = poll(async signal => {
    const answer = await get('/regions', {}, signal);
    all = answer.regions;
    all.forEach((row, order) => { row.order = order; });
    filter();
    recovered();
  }, 3000, failed);
  return {
    close() {
      reading.close();
      grid.close();
    },
  };
}
