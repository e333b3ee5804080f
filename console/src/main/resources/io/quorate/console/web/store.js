// One store: its state, its recent requests, and what the placement driver plans for it.

import { get, poll, server } from './api.js';
import { el, fill } from './dom.js';
import { count, duration, size } from './format.js';
import { labels, storeState } from './overview.js';
import { busiestClients, memoryHolders, operations, slowRequests } from './requests.js';

function roundTrips(store) {
  return Object.entries(store.round_trip_micros ?? {}).map(([to, micros]) => `${(micros / 1000).toFixed(1)} ms to store ${to}${server(to)}`).join(', ');
}

function facts(store) {
  return [
    store.name && ['Server', store.name],
    ['State', storeState(store)],
    ['Addresses', `clients ${store.clients}, stores ${store.peers}`],
    labels(store) && ['Labels', labels(store)],
    // A tenant receives no sizes and counts of a store.
    store.capacity_bytes > 0 && ['Regions', `${count(store.regions)} replicas, ${count(store.leaders)} leaders`],
    store.capacity_bytes > 0 && ['Disk', `${size(store.used_bytes)} used, ${size(store.available_bytes)} free`],
    store.uptime_ms > 0 && ['Up for', duration(store.uptime_ms)],
    roundTrips(store) && ['Round trips', roundTrips(store)],
    ['Last heartbeat', `${duration(store.silence_ms)} ago`],
  ].filter(Boolean).map(([name, text]) => [el('dt', {}, name), el('dd', {}, text)]);
}

export function open(main, { id }, { failed, recovered }) {
  const details = el('dl.facts');
  const requests = el('div.wide.requests');
  const slow = el('div.wide');
  const clients = el('div.wide');
  const memory = el('div.wide.memory');
  const why = el('div.why');
  main.append(el('h1', {}, `Store ${id}`), details,
    el('section', {}, el('h2', {}, 'Requests in the last minute'), requests),
    el('section', {}, el('h2', {}, 'Slow requests'), slow),
    el('section', {}, el('h2', {}, 'Busiest clients'), clients),
    el('section', {}, el('h2', {}, 'Memory'), memory),
    el('section', {}, el('h2', {}, 'Scheduling'), why));
  return poll(async signal => {
    const store = await get(`/stores/${encodeURIComponent(id)}`, {}, signal);
    fill(details, facts(store));
    fill(requests, operations([store]));
    fill(slow, slowRequests([store]));
    fill(clients, busiestClients(store));
    fill(memory, memoryHolders(store));
    fill(why, store.why?.map(line => el('p', {}, line)) ?? el('p.dim', {}, 'Only users with the role root see it.'));
    recovered();
  }, 3000, failed);
}
