// Keys as a tree, one key with its value and history, and the changes of a prefix as they happen.

import { ago, readAges } from './age.js';
import { bytes, field, get, poll, same, typed } from './api.js';
import { notice } from './dialog.js';
import { differenceView } from './difference.js';
import { el, fill, set } from './dom.js';
import { put, remove, transaction } from './editor.js';
import { count, duration, key as keyText, plain } from './format.js';
import { valueView } from './value.js';

const EVENTS = 300;
const ROOT = { text: '' };

/** Keeps the prefix or the key in the address, for a reload. */
function keep(name, value) {
  if (!location.hash.startsWith('#/keys')) return;
  const parameters = new URLSearchParams(location.hash.split('?')[1]);
  ['', '_hex', '_tuple'].forEach(form => parameters.delete(name + form));
  if (value && plain(value)) Object.entries(field(name, value)).forEach(([form, text]) => parameters.set(form, text));
  history.replaceState(null, '', `#/keys${parameters.size ? `?${parameters}` : ''}`);
}

/** The tree on the left. Each level is read when it is opened, a page at a time. */
class Tree {
  constructor(open, failed) {
    this.open = open;
    this.failed = failed;
    this.element = el('div.tree', { role: 'tree', tabIndex: 0, 'aria-label': 'Keys', onkeydown: event => this.press(event), onclick: event => this.click(event) });
  }

  async start(prefix, separator, from) {
    this.separator = separator;
    this.from = from;
    this.root = { key: prefix, folder: true, open: true, entries: [], level: 0 };
    await this.read(this.root);
  }

  async read(folder, further = false) {
    try {
      const answer = await get('/keys', {
        ...field('prefix', folder.key), delimiter: this.separator,
        ...further ? { ...field('from', folder.next), revision: folder.revision } : field('from', this.from),
      });
      const entries = answer.entries.map(entry => ({ ...entry, key: bytes(entry, 'key'), level: folder.level + 1, parent: folder }));
      // What was open stays open.
      const before = new Map(folder.entries.map(entry => [plain(entry.key), entry]));
      const merged = entries.map(entry => entry.folder ? before.get(plain(entry.key)) ?? entry : entry);
      folder.entries = further ? [...folder.entries, ...merged] : merged;
      Object.assign(folder, { next: bytes(answer, 'next'), revision: answer.revision, error: undefined });
    } catch (failure) {
      if (failure.status === 403) folder.error = 'You may not read this prefix. Enter one that you may read.';
      else if (failure.status === 410 && further) return this.read(folder);
      else this.failed(failure);
    }
    this.draw();
  }

  /** Reads all open levels again. */
  async refresh() {
    const opened = [this.root];
    for (const folder of opened) opened.push(...folder.entries.filter(entry => entry.folder && entry.open));
    await Promise.all(opened.slice(0, 50).map(folder => this.readAgain(folder)));
  }

  /** Reads as many pages of a level as were shown. */
  async readAgain(folder) {
    const shown = folder.entries.length;
    await this.read(folder);
    for (let before = 0; folder.next && folder.entries.length < shown && folder.entries.length > before;) {
      before = folder.entries.length;
      await this.read(folder, true);
    }
  }

  * visible(folder = this.root) {
    for (const entry of folder.entries) {
      yield entry;
      if (entry.folder && entry.open) yield* this.visible(entry);
    }
    if (folder.next) yield { more: folder, level: folder.level + 1 };
  }

  draw() {
    this.rows = [...this.visible()];
    const { error, entries } = this.root;
    fill(this.element, error ? el('p.dim', {}, error) : !entries.length ? el('p.dim', {}, 'No keys here.') : this.rows.map((row, i) => {
      const line = el(`div${row.folder ? '.folder' : ''}`, {
        role: 'treeitem', 'data-row': String(i), 'aria-level': String(row.level),
        'aria-expanded': row.folder && String(Boolean(row.open)), 'aria-selected': String(row === this.at),
      }, row.more ? 'More …' : this.name(row));
      line.style.setProperty('--level', row.level);
      return line;
    }));
  }

  /** What a key adds to the folder it is in. */
  name({ key, parent }) {
    const inside = key.tuple === undefined && key.text !== undefined && parent.key.text !== undefined && key.text.startsWith(parent.key.text);
    const rest = inside ? { text: key.text.slice(parent.key.text.length) } : key;
    return keyText(rest, '(this key)');
  }

  click(event) {
    const row = this.rows[event.target.closest('[data-row]')?.dataset.row];
    if (row) this.choose(row);
  }

  choose(row, toggle = true) {
    if (row.more) {
      this.read(row.more, true);
      return;
    }
    this.at = row;
    if (!row.folder) this.open(row.key);
    else if (toggle) this.toggle(row, !row.open);
    this.draw();
  }

  toggle(folder, open) {
    folder.open = open;
    folder.entries ??= [];
    if (open) this.read(folder);
    else this.draw();
  }

  press(event) {
    const i = this.rows.indexOf(this.at);
    const to = { ArrowDown: i + 1, ArrowUp: i - 1, Home: 0, End: this.rows.length - 1 }[event.key];
    if (to !== undefined) {
      event.preventDefault();
      const row = this.rows[Math.max(0, Math.min(this.rows.length - 1, to))];
      if (row?.more) this.read(row.more, true);
      else if (row) this.choose(row, false);
      this.element.querySelector('[aria-selected=true]')?.scrollIntoView({ block: 'nearest' });
    } else if (this.at?.folder && ['ArrowRight', 'ArrowLeft', 'Enter'].includes(event.key)) {
      this.toggle(this.at, event.key === 'Enter' ? !this.at.open : event.key === 'ArrowRight');
    } else if (event.key === 'ArrowLeft' && this.at?.parent?.parent) {
      this.choose(this.at.parent, false);
    }
  }
}

/** One key on the right. */
class Detail {
  constructor(changed, failed) {
    Object.assign(this, { changed, failed, element: el('div.detail', {}, el('p.dim', {}, 'Choose a key.')) });
  }

  async show(key, revision) {
    this.key = key;
    keep('key', key);
    try {
      const [{ kv, revision: at, ttl_left_ms: left }, past] = await Promise.all([
        get('/key', { ...field('key', key), revision }), get('/key/history', field('key', key)), readAges()]);
      if (!same(this.key, key)) return;
      this.draw(kv ? bytes(kv, 'key') : key, kv, at, past, revision, left);
    } catch (failure) {
      if (failure.status === 403) fill(this.element, el('h2', {}, keyText(key)), el('p.dim', {}, 'You lack the permission to read this key.'));
      else if (failure.status === 410) notice('This version is compacted.');
      else this.failed(failure);
    }
  }

  draw(key, kv, at, past, revision, left) {
    const current = revision === undefined;
    this.kv = kv;
    const value = el('div', {}, kv ? valueView(bytes(kv, 'value')) : el('p.dim', {}, 'The key does not exist.'));
    set(this.element,
      el('div.bar', {}, el('h2', {}, keyText(key)), current && kv && el('div.actions', {},
        el('button', { type: 'button', onclick: () => put(kv, undefined, () => this.changed(key)).then(done => done || this.show(key)) }, 'Edit …'),
        el('button', { type: 'button', onclick: () => remove(kv, () => this.changed(key)).then(done => done || this.show(key)) }, 'Delete …'))),
      kv ? el('p.dim', {}, `Version ${count(kv.version)} at revision ${count(kv.mod_revision)}, created at ${count(kv.create_revision)} · ${ago(kv.mod_revision)}`,
        left !== undefined && ` · ends in ${duration(left)}`,
        kv.lease_hex && [' · lease ', el('a', { href: '#/leases' }, kv.lease_hex)]) : null,
      !current && el('p', {}, `As it was at revision ${count(at)}. `, el('button.quiet', { type: 'button', onclick: () => this.show(key) }, 'Show the newest')),
      value, el('h3', {}, 'History'), this.history(key, past, value));
  }

  history(key, { versions, compacted, complete }, value) {
    const compare = async (older, newer) => {
      const [before, after] = await Promise.all([older, newer].map(({ revision }) => get('/key', { ...field('key', key), revision })));
      set(value, el('p.dim', {}, `Revision ${count(older.revision)} compared with ${count(newer.revision)}`),
        differenceView(bytes(before.kv, 'value'), bytes(after.kv, 'value')));
    };
    const puts = versions.filter(({ type }) => type === 'put');
    const row = version => {
      const older = puts[puts.indexOf(version) + 1];
      const deleted = version.type === 'delete';
      return el('tr', {}, el('td.number', {}, count(version.revision)),
        el('td.dim', {}, ago(version.revision)),
        el('td', {}, deleted ? 'deleted' : version.version === 1 ? 'created' : `version ${count(version.version)}`),
        el('td', {}, !deleted && el('button.quiet', { type: 'button', onclick: () => this.show(key, version.revision) }, 'Show'),
          !deleted && older && el('button.quiet', { type: 'button', onclick: () => compare(older, version).catch(failure => failure.status === 410 ? notice('This version is compacted.') : this.failed(failure)) }, 'What changed')));
    };
    const more = async () => {
      const older = await get('/key/history', { ...field('key', key), before: versions.at(-1)?.revision });
      all.replaceWith(this.history(key, { ...older, versions: [...versions, ...older.versions] }, value));
    };
    const all = el('div', {}, el('table.history', {}, el('tbody', {}, versions.map(row))),
      el('p.dim', {}, complete ? compacted > 0 && `History before revision ${count(compacted)} is compacted.`
        : ['There may be older versions. ', el('button.quiet', { type: 'button', onclick: () => more().catch(this.failed) }, 'Show older')]));
    return all;
  }
}

/** The changes of a prefix, the newest first. */
class Live {
  constructor(open, changed, failed) {
    Object.assign(this, { open, changed, failed, list: el('ol'), state: el('span.dim') });
    this.element = el('section.live', { hidden: true, 'aria-label': 'Live changes' }, el('div.bar', {}, el('h3', {}, 'Live changes'), this.state), this.list);
  }

  start(prefix) {
    this.stop();
    this.element.hidden = false;
    this.list.replaceChildren();
    this.state.textContent = `below ${plain(prefix) || 'all keys'}`;
    let next;
    this.reading = poll(async signal => {
      try {
        const answer = await get('/watch', { ...field('prefix', prefix), from: next }, signal);
        next = answer.next;
        if (answer.events.length) {
          this.list.prepend(...answer.events.slice(-EVENTS).map(event => this.line(event)).reverse());
          while (this.list.childElementCount > EVENTS) this.list.lastChild.remove();
          this.changed(answer.events.map(({ kv }) => bytes(kv, 'key')));
        }
      } catch (failure) {
        if (failure.status === 410) next = undefined; // Compacted while the page was hidden: continue from now.
        throw failure;
      }
    }, 0, failure => {
      this.state.textContent = failure.message;
      if (failure.status === 403) this.reading.close();
    });
  }

  line(event) {
    const { type, created, revision, kv } = event;
    const before = bytes(event, 'previous_value');
    const key = bytes(kv, 'key');
    const value = plain(bytes(kv, 'value')).slice(0, 200);
    return el('li', {}, el('span.dim', {}, new Date().toLocaleTimeString('en-GB')),
      el(`span.${type === 'delete' ? 'bad' : created ? 'good' : 'accent'}`, {}, type === 'delete' ? 'delete' : created ? 'create' : 'update'),
      el('button.quiet', { type: 'button', onclick: () => this.open(key) }, keyText(key)),
      el('span.key.dim', {}, type === 'delete' ? '' : before === undefined ? value : `${plain(before).slice(0, 100)} → ${value}`),
      el('span.dim', {}, count(revision)));
  }

  stop() {
    this.reading?.close();
    this.reading = undefined;
    this.element.hidden = true;
  }
}

/** Prefixes that a user without the role root may read. */
function readable({ root, readable: ranges }, choose) {
  if (root !== false) return null;
  return el('p.dim', {}, ranges.length ? 'You may read ' : 'You may read no keys.',
    ranges.map(range => [el('button.quiet', { type: 'button', onclick: () => choose(bytes(range, 'start')) }, keyText(bytes(range, 'start'), 'all keys')), ' ']));
}

export function open(main, at, { identity, failed, recovered }) {
  const tuple = name => at.parameters.has(`${name}_tuple`) ? { tuple: at.parameters.get(`${name}_tuple`) } : undefined;
  const address = name => bytes(Object.fromEntries(at.parameters), name) ?? tuple(name);
  const prefix = el('input', { type: 'search', 'aria-label': 'Prefix', placeholder: 'Prefix, such as app/users/ or ("app", 7)', spellcheck: 'false' });
  const separator = el('select', { 'aria-label': 'Separator of folders', title: 'Separator of folders' }, ['/', '.', ':', '-', '_'].map(sign => el('option', {}, sign)));
  let start = identity.root === false && identity.readable?.length ? bytes(identity.readable[0], 'start') : ROOT;
  const live = new Live(key => detail.show(key), keys => {
    clearTimeout(later);
    later = setTimeout(() => tree.refresh(), 300);
    if (detail.key && keys.some(key => same(key, detail.key))) detail.show(detail.key);
  }, failed);
  let later;
  const detail = new Detail(async key => {
    await tree.refresh();
    await detail.show(key);
  }, failed);
  const tree = new Tree(key => detail.show(key), failed);
  const toggle = el('button', {
    type: 'button', 'aria-pressed': 'false', title: 'Show changes below the prefix as they happen',
    onclick: () => {
      const on = toggle.getAttribute('aria-pressed') === 'false';
      toggle.setAttribute('aria-pressed', String(on));
      if (on) live.start(start);
      else live.stop();
    },
  }, 'Live');

  const choose = async (value, from) => {
    start = value;
    keep('prefix', value);
    keep('from', from);
    prefix.value = plain(value);
    await tree.start(value, separator.value, from);
    if (live.reading) live.start(value);
    recovered();
  };
  prefix.addEventListener('change', () => choose(typed(prefix.value)));
  separator.addEventListener('change', () => choose(start));
  main.append(
    el('div.bar', {}, el('h1', {}, 'Keys'), prefix, separator, el('div.actions', {}, toggle,
      el('button', { type: 'button', onclick: () => put(undefined, start, async key => { await tree.refresh(); await detail.show(key); }) }, 'New key …'),
      el('button', { type: 'button', onclick: () => transaction(() => tree.refresh()) }, 'Transaction …'))),
    ...[readable(identity, choose)].filter(Boolean),
    el('div.panes', {}, tree.element, detail.element), live.element);

  const wanted = address('key');
  const folder = wanted?.text?.slice(0, wanted.text.lastIndexOf('/') + 1);
  choose(address('prefix') ?? (folder ? { text: folder } : start), address('from'));
  if (wanted) detail.show(wanted);
  return {
    close() {
      clearTimeout(later);
      live.stop();
    },
  };
}
