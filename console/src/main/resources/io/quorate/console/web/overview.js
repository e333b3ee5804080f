// Health, traffic, stores, requests and operators.

import { get, poll } from './api.js';
import { LineChart } from './chart.js';
import { commandLine } from './dialog.js';
import { el, fill } from './dom.js';
import { SPANS, amount, axisStart, count, duration, size, state } from './format.js';
import { operations, slowRequests, storeLink } from './requests.js';
import { capacity, history } from './stores.js';
import { table } from './table.js';

const CHARTS = [
  { title: 'Reads', of: total => total.read_keys, show: value => `${amount(value)} keys/s` },
  { title: 'Writes', of: total => total.written_keys, show: value => `${amount(value)} keys/s` },
  { title: 'Bytes read', of: total => total.read_bytes, show: value => `${size(value)}/s` },
  { title: 'Bytes written', of: total => total.written_bytes, show: value => `${size(value)}/s` },
  { title: 'Commit latency', of: total => total.commit_millis, show: value => duration(value) },
];

/** The placement driver records the load every 30 seconds. */
const CURRENT_MILLIS = 75_000;

function problems(all) {
  return all.map(({ severity, message, command }) => el(`li.${severity}`, {}, el('span', {}, message), commandLine(command)));
}

function space(store) {
  if (!store.capacity_bytes) return '–';
  const disk = store.used_bytes + store.available_bytes;
  const bar = el('meter', { min: 0, max: disk || 1, value: store.used_bytes, title: `${size(store.available_bytes)} free` });
  return [bar, size(store.used_bytes), el('span.dim', {}, ` · ${size(store.available_bytes)} free`)];
}

/** The sums lack what an uncounted region holds, or have its former count. */
function totals({ total, uncounted, keys, bytes }) {
  const sums = `${count(keys)} keys, ${size(bytes)}`;
  if (!uncounted) return sums;
  if (uncounted === total) return 'Keys not counted yet';
  return `An estimated ${sums} (${count(uncounted)} of ${count(total)} regions not counted yet)`;
}

export const storeState = store => [
  state(store.state),
  store.out_of_space && el('span.state.bad', {}, 'disk full'),
  store.disk_stalled && el('span.state.bad', {}, 'disk stalled'),
];

export const labels = store => Object.entries(store.labels).map(([name, value]) => `${name}=${value}`).join(' ');

const STORES = [
  { title: 'Store', align: 'right', cell: store => storeLink(store.store) },
  { title: 'State', cell: storeState },
  { title: 'Address', cell: store => el('span.key', {}, store.clients) },
  { title: 'Leaders', align: 'right', cell: store => count(store.leaders) },
  { title: 'Replicas', align: 'right', cell: store => count(store.regions) },
  { title: 'Reads/s', align: 'right', cell: store => amount(store.read_keys_per_second) },
  { title: 'Writes/s', align: 'right', cell: store => amount(store.written_keys_per_second) },
  { title: 'Disk used', cell: space },
  { title: 'Last heartbeat', align: 'right', cell: store => store.silence_ms < 5000 ? 'now' : `${duration(store.silence_ms)} ago` },
  { title: 'Labels', cell: labels },
];

export const OPERATORS = [
  { title: 'Region', align: 'right', cell: operator => el('a', { href: `#/regions/${operator.region}` }, String(operator.region)) },
  { title: 'State', cell: operator => state(operator.state) },
  {
    title: 'Steps',
    cell: ({ steps, step, state: now }) => steps.map((text, i) => [
      i > 0 && el('span.dim', {}, ' → '), now === 'RUNNING' && i === step ? el('strong', {}, text) : text]),
  },
  { title: 'Reason', cell: operator => [operator.why, operator.note && el('span.dim', {}, ` · ${operator.note}`)] },
  { title: 'Planned by', cell: ({ by }) => el('span', { title: by }, by === 'operator' ? 'command' : by.replace('-scheduler', '')) },
  { title: 'Took', align: 'right', cell: ({ state: now, age_ms, took_ms }) => duration(now === 'RUNNING' ? age_ms : took_ms) },
  { title: 'Ended', align: 'right', cell: ({ state: now, age_ms, took_ms }) => now === 'RUNNING' ? '' : `${duration(Math.max(0, age_ms - took_ms))} ago` },
];

function movesLeft({ left_bytes: bytes, left_ms: millis } = {}) {
  if (!bytes) return '';
  return ` · ${size(bytes)} left to move${millis ? `, about ${duration(millis)}` : ''}`;
}

/** Operators, or why they are not shown. Returns the data left to move, if they are known. */
export async function operators(element, parameters, signal) {
  try {
    const answer = await get('/operators', parameters, signal);
    fill(element, table(OPERATORS, answer.operators, 'None is running, and none has ended since the placement driver started to lead.'));
    return answer.moves;
  } catch (failure) {
    if (failure.status !== 403) throw failure;
    fill(element, el('p.dim', {}, 'Only users with the role root see operators.'));
  }
}

export function open(main, at, { drawHealth, failed, recovered }) {
  const summary = el('h1', {}, 'Reading the state of the cluster …');
  const facts = el('p.dim');
  const warnings = el('ul.problems');
  const advice = el('p.advice');
  const charts = CHARTS.map(chart => new LineChart(chart));
  const strip = el('section.strip', { 'aria-label': 'Traffic' }, charts.map(chart => chart.element));
  const span = el('select', { 'aria-label': 'Time', onchange: () => traffic.now() }, Object.keys(SPANS).map(name => el('option', {}, name)));
  const stores = el('div.wide');
  const moving = el('span.dim');
  const disks = el('p.dim.capacity');
  const past = el('div.per-store');
  const requests = el('div.wide.requests');
  const slow = el('div.wide');
  const moves = el('div.wide.operators', { tabindex: 0 });
  main.append(summary, facts, warnings, el('div.bar.traffic', {}, el('h2', {}, 'Traffic'), span), strip,
    el('section', {}, el('h2', {}, 'Stores', moving), advice, disks, past, stores),
    el('section', {}, el('h2', {}, 'Requests in the last minute', el('span.dim', {}, ' · percentiles of the slowest store')), requests),
    el('section', {}, el('h2', {}, 'Slow requests'), slow),
    el('section', {}, el('h2', {}, 'Operators'), moves));
  const state = poll(async signal => {
    const answer = await get('/overview', {}, signal);
    drawHealth(answer);
    summary.className = answer.health.state;
    fill(summary, answer.health.summary);
    fill(warnings, problems(answer.health.problems));
    fill(advice, answer.health.capacity ?? '');
    const leader = answer.pds.find(pd => pd.leader);
    fill(facts, `${totals(answer.regions)} · revision ${count(answer.revision)}`,
      answer.compacted > 0 && `, history since ${count(answer.compacted)}`,
      ` · ${answer.pds.length === 1 ? 'placement driver' : `${answer.pds.length} placement drivers, leader`} at `,
      leader ? leader.address : 'unknown', ` · cluster ${answer.cluster}`);
    fill(stores, table(STORES, answer.stores, 'No store has joined yet.'));
    fill(disks, capacity(answer.stores));
    fill(requests, operations(answer.stores));
    fill(slow, slowRequests(answer.stores));
    fill(moving, movesLeft(await operators(moves, { ended: 15 }, signal)));
    recovered();
  }, 3000, failed);
  let loads = [];

  function drawTraffic() {
    const now = Date.now();
    const from = axisStart(loads[0]?.time, now - SPANS[span.value], now);
    const shown = loads.filter(({ time }) => time >= from);
    charts.forEach(chart => chart.show(shown.map(({ time, total }) => [time, chart.of(total)]), from, now, now - CURRENT_MILLIS));
    fill(past, history(shown, from, now));
  }

  const traffic = poll(async signal => {
    const { columns } = await get('/load', { rows: 0, stores: 1, age_ms: SPANS[span.value] }, signal);
    loads = columns.map(({ age_ms: age, total, stores: each }) => ({ time: Date.now() - age, total, stores: each }));
    drawTraffic();
  }, 10000, drawTraffic); // The other readings report what is wrong; an older placement driver has no history.
  return {
    redraw: () => charts.forEach(chart => chart.draw()),
    close() {
      state.close();
      traffic.close();
    },
  };
}
