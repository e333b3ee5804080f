// The capacity of the cluster, and the data and load of each store over time.

import { server } from './api.js';
import { el, fill, svg } from './dom.js';
import { amount, clock, size } from './format.js';

const WIDTH = 300;
const HEIGHT = 220;
/** Room for the label of the highest value. */
const TOP = 15;

const CHARTS = [
  { title: 'Size of the regions on each store', of: store => store.data_bytes, show: size },
  { title: 'Writes to each store', of: store => store.written_keys, show: value => `${amount(value)} keys/s` },
  { title: 'Reads from each store', of: store => store.read_keys, show: value => `${amount(value)} keys/s` },
];

/** The golden angle keeps the colours of neighbouring ids apart. */
const colour = store => `hsl(${(store * 137.5 + 55) % 360} 60% 48%)`;

/** The sum of the disks of the stores that take data, in one sentence. */
export function capacity(all) {
  const stores = all.filter(store => store.state === 'UP' && store.capacity_bytes > 0);
  if (!stores.length) return '';
  const sum = field => size(stores.reduce((total, store) => total + store[field], 0));
  const hosts = new Set(stores.map(store => store.clients.replace(/:\d+$/, '')));
  return `Capacity ${sum('capacity_bytes')} on ${stores.length === 1 ? '1 store' : `${stores.length} stores`}: `
    + `${sum('used_bytes')} used, ${sum('available_bytes')} free`
    + (hosts.size < stores.length ? ' · a disk that stores share is counted for each of them' : '');
}

/** The stores that joined or left between two records. */
function changes(records) {
  const ids = record => new Set(record.stores.map(({ store }) => store));
  return records.slice(1).flatMap((record, i) => {
    const [before, now] = [ids(records[i]), ids(record)];
    const words = [
      ...[...now].filter(store => !before.has(store)).map(store => `store ${store}${server(store)} joined`),
      ...[...before].filter(store => !now.has(store)).map(store => `store ${store}${server(store)} left`)];
    return words.length ? [{ time: record.time, text: words.join(', ') }] : [];
  });
}

function chart({ title, of, show }, lines, marks, from, to) {
  const top = [...lines.values()].flat().reduce((most, [, store]) => Math.max(most, of(store)), 0);
  const x = time => ((time - from) / (to - from) * WIDTH).toFixed(1);
  const y = value => (HEIGHT - 1 - (top > 0 ? value / top * (HEIGHT - TOP) : 0)).toFixed(1);
  const path = (attributes, text) => svg('path', { ...attributes, 'vector-effect': 'non-scaling-stroke' }, svg('title', {}, text));
  const plot = svg('svg', { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: 'none', role: 'img', 'aria-label': `${title} over time` });
  fill(plot,
    marks.map(({ time, text }) => path({ class: 'mark', d: `M${x(time)} 0V${HEIGHT}` }, text)),
    [...lines].map(([id, points]) => path(
      { class: 'line', color: colour(id), d: `M${points.map(([time, store]) => `${x(time)} ${y(of(store))}`).join('L')}h0` },
      `store ${id}${server(id)}: ${show(of(points.at(-1)[1]))} at ${clock(points.at(-1)[0])}`)));
  return el('figure', {}, el('figcaption', {}, title),
    el('div.plot', {}, el('div.values', {}, el('span.dim', {}, show(top)), el('span.dim', {}, '0')), plot),
    el('div.times.dim', {}, [from, (from + to) / 2, to].map(time => el('span', {}, clock(time)))));
}

/** @param all records of time and stores, the oldest first; those of an older placement driver have no stores */
export function history(all, from, to) {
  const records = all.filter(({ stores }) => stores);
  if (!records.length) return el('p.dim', {}, 'No history of the stores yet.');
  const lines = new Map();
  records.forEach(({ time, stores }) => stores.forEach(store => {
    if (!lines.has(store.store)) lines.set(store.store, []);
    lines.get(store.store).push([time, store]);
  }));
  const marks = changes(records);
  const dash = id => svg('svg', { width: 16, height: 8 }, svg('path', { class: 'line', color: colour(id), d: 'M1 4h11' }));
  const names = [...lines.keys()].map(id => el('span', {}, dash(id), `store ${id}${server(id)}`));
  return [
    el('div.strip', {}, CHARTS.map(each => chart(each, lines, marks, from, to))),
    el('p.dim', {}, names, marks.map(({ time, text }) => el('span', {}, `│ ${clock(time)} ${text}`))),
  ];
}
