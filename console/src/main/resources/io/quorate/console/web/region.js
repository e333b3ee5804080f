// One region: its replicas, what the placement driver plans for it and why, and its locks.

import { bytes, field, get, poll, post, server } from './api.js';
import { command } from './command.js';
import { ask, notice } from './dialog.js';
import { el, fill } from './dom.js';
import { borders, count, size, state } from './format.js';
import { choose, locate } from './namespace.js';
import { locks } from './leases.js';
import { OPERATORS } from './overview.js';
import { table } from './table.js';

/** Of each scheduler one line: its name, then what it plans, or 'nothing' and the reason. */
function reason(line) {
  const [, name, idle, text] = line.match(/^(in progress|[\w-]+(?: \(paused\))?):? (nothing: )?(.*)$/) ?? [line, '', undefined, line];
  return el('li', {}, el('span.dim', {}, name), idle ? el('span', {}, text) : el('strong', {}, text));
}

function health(region, { replica, store }) {
  if (store === region.leader_store) return el('span.state.accent', {}, 'leader');
  if (region.down.includes(replica)) return state('replica_down');
  return state(region.pending.includes(replica) ? 'replica_behind' : 'ok');
}

function replicas(region) {
  return table([
    { title: 'Store', align: 'right', cell: row => `s${row.store}${server(row.store)}` },
    { title: 'State', cell: row => health(region, row) },
    { title: 'Role', cell: row => row.role.toLowerCase() },
    { title: 'Replica', align: 'right', cell: row => String(row.replica) },
  ], region.replicas, 'None.');
}

function facts(region) {
  const { check } = region;
  return [
    ['Size', region.restricted ? 'outside your permissions' : region.uncounted ? 'not counted yet' : `${size(region.bytes)}, ${count(region.keys)} keys`],
    ['Epoch', `${region.epoch} (range, replicas)`],
    ['Term', String(region.term)],
    region.applied_index && ['Log position', `entry ${count(region.applied_index)}`],
    ['Last comparison', check ? `${check.versions} versions equal at entry ${count(check.entry)}` : 'not since the leader started'],
  ].filter(Boolean).map(([name, text]) => [el('dt', {}, name), el('dd', {}, text)]);
}

export function open(main, at, { failed, recovered }) {
  const { id } = at;
  const title = el('h1', {}, `Region ${id}`);
  const status = el('span');
  const keys = el('p.keys');
  const details = el('dl.facts');
  const copies = el('div');
  const why = el('ul.reasons');
  const moves = el('div.wide');
  const held = el('div.wide');
  let region;
  let stores = [];

  async function order(path, body) {
    const answer = await post(`/regions/${id}/${path}`, body);
    const [operator] = answer.operators;
    notice(operator ? `Started: ${operator.steps.join(', ')}` : 'Nothing to do.');
    reading.now();
    return answer;
  }

  const owner = () => locate(bytes(region, 'start')).namespace;
  const others = () => stores.filter(({ store, state: now }) => now === 'UP' && !region.replicas.some(row => row.store === store));
  const choice = list => list.map(store => ({ value: store, label: `s${store}${server(store)}` }));

  const actions = [
    ['Split …', () => ask({
      title: `Split region ${id}`, action: 'Split',
      text: 'No data moves. The new region starts on the same stores.',
      fields: [{ name: 'key', label: 'First key of the new region', hint: 'Empty: in the middle of the data.' }],
      command: ({ key: text }) => text ? command('region', 'split', { text }, owner() && ['--namespace', owner()]) : command('region', 'split', '--region', id),
      run: ({ key: text }) => order('split', text ? { key: text } : {}),
    })],
    ['Merge …', () => ask({
      title: `Merge region ${id} into its left neighbour`, action: 'Merge', danger: true,
      text: 'The region ends. Its keys answer "busy" for two rounds between the stores.',
      command: () => command('region', 'merge', id), run: async () => {
        await order('merge');
        location.hash = '#/regions';
      },
    })],
    ['Transfer leader …', () => ask({
      title: `Transfer the leader of region ${id}`, action: 'Transfer',
      fields: [{ name: 'store', label: 'To store', options: choice(region.replicas.map(row => row.store).filter(store => store !== region.leader_store)) }],
      command: ({ store }) => command('region', 'transfer-leader', id, store ?? 'STORE'),
      run: ({ store }) => order('transfer-leader', { store }),
    })],
    ['Move replica …', () => ask({
      title: `Move a replica of region ${id}`, action: 'Move',
      text: others().length ? 'The new replica receives the data first. Then the old one is removed.'
        : 'Every store that is up already has a replica of this region.',
      fields: [
        { name: 'from', label: 'From store', options: choice(region.replicas.map(row => row.store)) },
        { name: 'to', label: 'To store', options: choice(others().map(({ store }) => store)) }],
      command: ({ from, to }) => command('region', 'move-peer', id, from, to ?? 'STORE'),
      run: ({ from, to }) => order('move-peer', { from, to }),
    })],
  ].map(([text, onclick]) => el('button', { type: 'button', disabled: true, onclick }, text));

  main.append(
    el('div.bar', {}, el('a.back', { href: '#/regions' }, 'Regions'), title, status, el('div.actions', {}, actions)), keys,
    el('div.columns', {},
      el('section', {}, el('h2', {}, 'Replicas'), copies, details),
      el('section', {}, el('h2', {}, 'Why it stays or moves'), why)),
    el('section', {}, el('h2', {}, 'Operators'), moves),
    el('section', {}, el('h2', {}, 'Locks of transactions'), held));

  const reading = poll(async signal => {
    region = await get(`/regions/${id}`, {}, signal);
    ({ stores } = await get('/stores', {}, signal));
    const led = region.available;
    fill(status, state(led ? (region.read_only ? 'read_only' : region.down.length ? 'replica_down' : region.pending.length ? 'replica_behind' : 'ok') : 'leaderless'));
    const { namespace, exists = true, key: first } = locate(bytes(region, 'start'));
    fill(keys, borders(region),
      exists && el('a', { href: `#/keys?${new URLSearchParams(field('from', first))}`, onclick: () => choose(namespace) }, 'Show keys'));
    fill(copies, replicas(region));
    fill(details, facts(region));
    const root = region.operators !== undefined;
    fill(why, root ? region.why.map(reason) : el('li.dim', {}, 'Only users with the role root see the plans and change regions.'));
    fill(moves, root && table(OPERATORS, region.operators, 'None since the placement driver started to lead.'));
    actions.forEach(button => { button.disabled = !root; });
    recovered();
    if (led && exists) await locks(held, { region: id, namespace }, signal);
  }, 3000, failure => {
    if (failure.status === 400) fill(keys, `${failure.message}.`);
    actions.forEach(button => { button.disabled = true; });
    failed(failure);
  });
  return { close: () => reading.close() };
}
