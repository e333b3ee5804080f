// All namespaces that the user may see.

import { get, poll } from './api.js';
import { el } from './dom.js';
import { amount, count, size } from './format.js';
import { choose } from './namespace.js';
import { LongTable } from './table.js';

/** A column of numbers. An unknown one is a dash, and so is a limit of 0. */
const numbers = (title, field, format) => ({
  title, width: '6rem', align: 'right', by: row => row[field] ?? 0, cell: row => row[field] === undefined || (row[field] === 0 && /quota|limit|port/.test(field)) ? '–' : format(row[field]),
});

const COLUMNS = [
  { title: 'Namespace', width: 'minmax(8rem, 1fr)', by: row => row.name, cell: row => row.name },
  { title: 'State', width: '6.5rem', by: row => row.state, cell: row => row.state.replace('_', ' ') },
  numbers('Port', 'port', String),
  numbers('Size', 'bytes', size),
  numbers('Quota', 'quota_bytes', size),
  numbers('History', 'history_bytes', size),
  numbers('Storage quota', 'storage_quota_bytes', size),
  numbers('Keys', 'keys', count),
  numbers('Requests/s', 'requests_per_second', amount),
  numbers('Rate limit', 'rate_limit', amount),
  numbers('Latency', 'latency_micros', micros => `${(micros / 1000).toFixed(1)} ms`),
];

function showKeys({ name }) {
  choose(name);
  location.hash = '#/keys';
}

export function open(main, at, { failed, recovered }) {
  const grid = new LongTable(COLUMNS, { label: 'Namespaces', id: row => row.id, open: showKeys });
  main.append(el('div.bar', {}, el('h1', {}, 'Namespaces')), grid.element);
  const reading = poll(async signal => {
    grid.show((await get('/namespaces', {}, signal)).namespaces);
    recovered();
  }, 3000, failed);
  return { close: () => [reading, grid].forEach(part => part.close()) };
}
