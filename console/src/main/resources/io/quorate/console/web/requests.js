// Tables of the stores' recent requests: percentiles and errors by operation, slow requests, clients, and memory.

import { server } from './api.js';
import { el } from './dom.js';
import { amount, count, duration, size } from './format.js';
import { nameOf } from './namespace.js';
import { table } from './table.js';

export const storeLink = id => el('a', { href: `#/stores/${id}` }, `${id}${server(id)}`);

const STORE = { title: 'Store', align: 'right', cell: row => storeLink(row.store) };

const OPERATIONS = [
  { title: 'Operation', cell: row => row.operation },
  { title: 'Requests/s', align: 'right', cell: row => amount(row.rate) },
  { title: 'Median', align: 'right', cell: row => duration(row.p50_ms) },
  { title: '99 %', align: 'right', cell: row => duration(row.p99_ms) },
  { title: 'Longest', align: 'right', cell: row => duration(row.max_ms) },
  { title: 'Errors', cell: row => Object.entries(row.failures).map(([result, number]) => `${count(number)} ${result}`).join(', ') },
];

const SLOW = [
  { title: 'Operation', cell: row => row.operation },
  { title: 'Region', align: 'right', cell: row => el('a', { href: `#/regions/${row.region}` }, String(row.region)) },
  { title: 'Took', align: 'right', cell: row => duration(row.total_ms) },
  { title: 'Mostly in', cell: row => row.longest_stage },
  { title: 'Result', cell: row => row.result },
  { title: 'Ended', align: 'right', cell: row => `${duration(row.age_ms)} ago` },
];

const TENANTS = [
  { title: 'User or client', cell: row => row.name.replace(/^namespace (\d+)$/, (all, id) => `namespace ${nameOf(Number(id))}`) },
  { title: 'API', cell: row => row.api },
  { title: 'Load', align: 'right', cell: row => `${size(row.bytes_per_second)}/s` },
  { title: 'Waiting', align: 'right', cell: row => count(row.waiting) },
];

const MEMORY = [
  { title: 'Namespace', cell: row => nameOf(row.namespace) },
  { title: 'Account', cell: row => row.account },
  { title: 'Holds', align: 'right', cell: row => size(row.used_bytes) },
  { title: 'Limit of the account', align: 'right', cell: row => size(row.limit_bytes) },
];

/** The last report of a store that is not up would be outdated. */
const live = stores => stores.filter(store => store.silence_ms < 10_000);

/** One row for each operation. Of several stores it has the sums, and the percentiles of the slowest one. */
export function operations(stores) {
  const rows = new Map();
  for (const { requests } of live(stores)) {
    for (const one of requests.operations) {
      const row = rows.get(one.operation) ?? { operation: one.operation, rate: 0, p50_ms: 0, p99_ms: 0, max_ms: 0, failures: {} };
      row.rate += one.count * 1000 / requests.window_ms;
      for (const name of ['p50_ms', 'p99_ms', 'max_ms']) row[name] = Math.max(row[name], one[name]);
      for (const [result, number] of Object.entries(one.failures)) row.failures[result] = (row.failures[result] ?? 0) + number;
      rows.set(one.operation, row);
    }
  }
  return table(OPERATIONS, [...rows.values()].sort((a, b) => b.rate - a.rate), 'None in the last minute.');
}

export function busiestClients(store) {
  const rows = live([store]).flatMap(({ requests }) => requests.tenants);
  return table(TENANTS, rows.sort((a, b) => b.bytes_per_second - a.bytes_per_second), 'None.');
}

export const memoryHolders = store => table(MEMORY, live([store]).flatMap(({ requests }) => requests.memory), 'None.');

export function slowRequests(stores) {
  const rows = live(stores).flatMap(({ store, requests }) => requests.slow.map(slow => ({ store, ...slow })));
  return table(stores.length > 1 ? [STORE, ...SLOW] : SLOW, rows.sort((a, b) => a.age_ms - b.age_ms).slice(0, 10), 'None.');
}
