// Who holds what, and for how long.

import { ago, readAges } from './age.js';
import { bytes, get, poll, post } from './api.js';
import { command } from './command.js';
import { ask, notice } from './dialog.js';
import { el, fill } from './dom.js';
import { count, duration, key, range } from './format.js';
import { table } from './table.js';

export const keyLink = value => value && el('a', { href: `#/keys?${new URLSearchParams(value.hex === undefined ? { key: value.text } : { key_hex: value.hex })}` }, key(value));

const LOCKS = [
  { title: 'Keys', cell: lock => lock.single ? keyLink(bytes(lock, 'start')) : range(bytes(lock, 'start'), bytes(lock, 'end')) },
  { title: 'Kind', cell: lock => lock.kind },
  { title: 'Age', align: 'right', cell: lock => lock.age_ms > lock.ttl_ms ? el('span.state.warn', {}, duration(lock.age_ms)) : duration(lock.age_ms) },
  { title: 'Expires after', align: 'right', cell: lock => duration(lock.ttl_ms) },
  { title: 'Primary key', cell: lock => keyLink(bytes(lock, 'primary')) },
  { title: 'Transaction', cell: lock => el('span.key.id.dim', { title: lock.transaction }, lock.transaction.slice(0, 12)) },
];

/** Locks of transactions over several regions. */
export async function locks(element, parameters, signal) {
  try {
    const answer = await get('/locks', parameters, signal);
    fill(element, table(LOCKS, answer.locks, 'None. A healthy cluster has few, and none is old.'));
  } catch (failure) {
    if (failure.status !== 403) throw failure;
    fill(element, el('p.dim', {}, 'You lack the permission to see them.'));
  }
}

const since = revision => el('span', { title: `revision ${revision}` }, ago(revision) || count(revision));

const HOLDERS = [
  { title: 'Name', cell: holder => key(bytes(holder, 'name')) },
  { title: 'Held by', cell: holder => keyLink(bytes(holder, 'key')) },
  { title: 'Value', cell: holder => key(bytes(holder, 'value')) },
  { title: 'Since', align: 'right', cell: holder => since(holder.since_revision) },
  { title: 'Lease ends in', align: 'right', cell: holder => holder.ttl_seconds === undefined ? '' : duration(holder.ttl_seconds * 1000) },
  { title: 'Waiting', align: 'right', cell: holder => count(holder.waiting) },
];

function revoke(id, done) {
  return ask({
    title: `Revoke lease ${id}`, action: 'Revoke', danger: true,
    text: 'Its keys are deleted. Locks and elections that it holds pass to the next.',
    command: () => command('lease', 'revoke', id),
    run: async () => {
      await post(`/leases/${id}/revoke`);
      notice(`Lease ${id} is revoked.`);
      done();
    },
  });
}

const revokeColumn = again => ({
  title: '',
  cell: ({ lease }) => el('button.quiet', { type: 'button', title: `Revoke lease ${lease}`, onclick: () => revoke(lease, again) }, 'Revoke …'),
});

/** The position in a list that is read in pages of leases. */
class Pages {
  constructor(read) {
    Object.assign(this, { read, starts: [] });
  }

  parameters() {
    return { from: this.starts.at(-1) };
  }

  /** Says that the list is cut, with buttons for the other pages. */
  links(answer, text) {
    const turn = change => () => {
      change();
      this.read();
    };
    return (answer.next !== undefined || this.starts.length > 0) && el('p.dim', {}, `Page ${this.starts.length + 1}. ${text} `,
      this.starts.length > 0 && el('button.quiet', { type: 'button', onclick: turn(() => this.starts.pop()) }, 'Previous'),
      answer.next !== undefined && el('button.quiet', { type: 'button', 'data-from': answer.next, onclick: turn(() => this.starts.push(answer.next)) }, 'Next'));
  }
}

const LEASES = [
  { title: 'Lease', cell: ({ lease }) => el('span.key.id', {}, lease) },
  { title: 'Ends in', align: 'right', cell: lease => duration(lease.ttl_seconds * 1000) },
  { title: 'Granted', align: 'right', cell: lease => duration(lease.granted_ttl_seconds * 1000) },
  { title: 'Since', align: 'right', cell: lease => since(lease.grant_revision) },
  {
    title: 'Keys',
    cell: lease => [lease.keys.map(one => [keyLink(bytes(one, 'key')), ' ']),
      lease.key_count > lease.keys.length && el('span.dim', {}, `and ${count(lease.key_count - lease.keys.length)} more`)],
  },
];

export function open(main, at, { failed, recovered }) {
  const loading = () => el('p.dim', {}, 'Loading …');
  const holders = el('div.wide', {}, loading());
  const granted = el('div.wide', {}, loading());
  const number = el('span.dim');
  const held = el('div.wide', {}, loading());
  main.append(
    el('section', {}, el('h2', {}, 'Locks and elections'), holders),
    el('section', {}, el('h2', {}, 'Leases ', number), granted),
    el('section', {}, el('h2', {}, 'Locks of transactions'), held));
  const again = () => reading.now();
  const [holderPages, leasePages] = [new Pages(again), new Pages(again)];
  async function optional(element, work) {
    try {
      await work();
    } catch (failure) {
      if (failure.status !== 403) throw failure;
      fill(element, el('p.dim', {}, 'You lack the permission to see them.'));
    }
  }
  const reading = poll(async signal => {
    await readAges(signal);
    await Promise.all([
      optional(holders, async () => {
        const answer = await get('/holders', holderPages.parameters(), signal);
        fill(holders, table([...HOLDERS, revokeColumn(again)], answer.holders, answer.complete ? 'None is held.' : 'None on this page.'),
          holderPages.links(answer, `A page has the locks of 1,000 of the ${count(answer.total)} leases.`)
            || (!answer.complete && el('p.dim', {}, 'Only the first 1,000 are shown.')));
      }),
      optional(granted, async () => {
        const answer = await get('/leases', leasePages.parameters(), signal);
        fill(number, answer.total > answer.leases.length ? `${count(answer.leases.length)} of ${count(answer.total)}` : count(answer.total));
        fill(granted, table([...LEASES, revokeColumn(again)], answer.leases, answer.total ? 'None that you may read.' : 'No lease is granted.'), leasePages.links(answer, ''));
      }),
      locks(held, {}, signal),
    ]);
    recovered();
  }, 3000, failed);
  return { close: () => reading.close() };
}
