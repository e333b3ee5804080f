// Numbers, times and keys as people read them.

import { bytes } from './api.js';
import { el } from './dom.js';
import { locate } from './namespace.js';

const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];

export function size(bytes) {
  let unit = 0;
  let value = bytes;
  while (value >= 1024 && unit < UNITS.length - 1) {
    value /= 1024;
    unit++;
  }
  return `${short(value)} ${UNITS[unit]}`;
}

/** Three digits that matter. */
function short(value) {
  if (value === 0) return '0';
  if (value < 0.1) return value.toPrecision(1);
  return value < 10 ? String(Math.round(value * 10) / 10) : Math.round(value).toLocaleString('en');
}

export const count = value => value.toLocaleString('en');

export function amount(value) {
  if (value < 0.05) return '0';
  if (value >= 1e9) return `${short(value / 1e9)} G`;
  if (value >= 1e6) return `${short(value / 1e6)} M`;
  if (value >= 1e4) return `${short(value / 1e3)} k`;
  return short(value);
}

export function duration(millis) {
  if (millis < 1000) return `${Math.round(millis)} ms`;
  const seconds = millis / 1000;
  if (seconds < 60) return `${short(seconds)} s`;
  if (seconds < 3600) return `${Math.floor(seconds / 60)} min ${Math.round(seconds % 60)} s`;
  if (seconds < 86400) return `${Math.floor(seconds / 3600)} h ${Math.floor(seconds % 3600 / 60)} min`;
  return `${Math.floor(seconds / 86400)} d ${Math.floor(seconds % 86400 / 3600)} h`;
}

export function clock(millis, seconds) {
  return new Date(millis).toLocaleTimeString('en-GB', { hour: '2-digit', minute: '2-digit', second: seconds ? '2-digit' : undefined });
}

/** The time ranges of charts. The placement driver keeps a day. */
export const SPANS = { 'Last hour': 3600_000, 'Last 6 hours': 6 * 3600_000, 'Last day': 24 * 3600_000 };

const SHORTEST = 5 * 60_000;

/** Where a time axis starts: with the first record, so that a young history does not hide in a corner. */
export const axisStart = (oldest, earliest, now) => Math.max(earliest, Math.min(oldest ?? now, now - SHORTEST));

// Control characters, and marks that change the direction or vanish: a key must not look like another one.
const HIDDEN = /[\u0000-\u001f\u007f-\u00a0\u00ad\u200b-\u200f\u2028-\u202f\u2060-\u206f\ufeff]/gu;

/** Bytes as one line of text, with what cannot be seen written out. */
export function plain(bytes) {
  if (!bytes) return '';
  if (bytes.tuple !== undefined) return bytes.tuple;
  if (bytes.hex !== undefined) return `0x${bytes.hex}`;
  return bytes.text.replace(HIDDEN, hidden => `\\u${hidden.codePointAt(0).toString(16).padStart(4, '0')}`);
}

/** A key as an element; longer ones are cut at the end and whole in the title. */
export function key(bytes, absent = '') {
  const text = plain(bytes);
  return text === '' ? el('span.key.none', {}, absent) : el('span.key', { title: text }, text);
}

/** The keys of a region. */
export function range(start, end) {
  return el('span.range', {}, key(start, '−∞'), el('span.dim', {}, ' … '), key(end, '+∞'));
}

/** A boundary of a region as one line of text, with the name of its namespace. */
export function boundary(stored) {
  const { namespace, key: own } = locate(stored);
  return namespace ? `${namespace}: ${plain(own)}` : plain(own);
}

/** The stored keys of one region or of neighbours, with the names of their namespaces. */
export function storedRange(start, end, regions = 1) {
  const [from, to] = [locate(start), locate(end)];
  if (from.exists === false && regions === 1) {
    return el('span.range', {}, el('span.dim', {}, to.namespace ? 'of a dropped namespace' : 'reserved for new namespaces'));
  }
  const name = ({ namespace }) => namespace && el('span.namespace', {}, `${namespace}: `);
  // A single region ends with its namespace if the next one begins there.
  const crosses = regions > 1 && to.namespace !== from.namespace;
  return el('span.range', {}, name(from), key(from.key, '−∞'), el('span.dim', {}, ' … '), crosses && name(to), key(to.key, crosses && to.namespace ? '−∞' : '+∞'));
}

/** The keys of a region, without the borders that the user may not read. */
export function borders(region) {
  const border = name => region[`${name}_hidden`] ? { text: '(hidden)' } : bytes(region, name);
  return storedRange(border('start'), border('end'));
}

const STATES = {
  ok: ['good', 'ok'], leaderless: ['bad', 'no leader'], read_only: ['bad', 'read-only'],
  replica_down: ['warn', 'replica down'], replica_behind: ['warn', 'replica behind'],
  UP: ['good', 'up'], DISCONNECTED: ['warn', 'silent'], DOWN: ['bad', 'down'], DRAINING: ['warn', 'draining'],
  RETIRED: ['dim', 'retired'], MAINTENANCE: ['warn', 'maintenance'],
  RUNNING: ['accent', 'running'], SUCCESS: ['good', 'done'], TIMEOUT: ['bad', 'timed out'],
  CANCELLED: ['dim', 'cancelled'], REPLACED: ['dim', 'replaced'],
};

/** A state in words, with a mark that does not depend on colour alone. */
export function state(name) {
  const [tone, words] = STATES[name] ?? ['dim', name];
  return el(`span.state.${tone}`, {}, words);
}
