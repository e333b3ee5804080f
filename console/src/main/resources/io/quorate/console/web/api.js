// Calls the JSON API. The session token travels in a header, never in a cookie or an address.

import { chosen } from './namespace.js';

const SESSION = 'quorate.session';

/** The requests that concern the data of one namespace. */
const IN_NAMESPACE = /^\/(keys?|txn|watch|leases|holders|locks)(\/|$)/;

export class ApiError extends Error {
  constructor(status, code, message) {
    super(message);
    this.status = status;
    this.code = code;
  }
}

/** Fires 'login' when the cluster wants to know who the user is. */
export const session = new EventTarget();

export function remember(token) {
  if (token) sessionStorage.setItem(SESSION, token);
  else sessionStorage.removeItem(SESSION);
}

/** The names of the servers, by the ids of their stores, as the last responses had them. */
const names = new Map();

function withNames(json) {
  [json, json.stores].flat().forEach(each => each?.store && each.name && names.set(each.store, each.name));
  return json;
}

/** The name of a store's server in parentheses, after a space; empty for a separate store. */
export const server = id => names.has(Number(id)) ? ` (${names.get(Number(id))})` : '';

async function call(method, path, parameters, body, signal) {
  const all = { namespace: IN_NAMESPACE.test(path) ? chosen() : undefined, ...parameters };
  const query = new URLSearchParams(Object.entries(all).filter(([, value]) => value !== undefined));
  const headers = {};
  const token = sessionStorage.getItem(SESSION);
  if (token) headers.Authorization = `Bearer ${token}`;
  if (body) headers['Content-Type'] = 'application/json';
  let response;
  try {
    response = await fetch(`/api/v1${path}${query.size ? `?${query}` : ''}`,
      { method, headers, signal, body: body && JSON.stringify(body) });
  } catch (failure) {
    if (failure.name === 'AbortError') throw failure;
    const unknown = method === 'POST' && path !== '/login' ? ' It is unknown whether the change was made.' : '';
    throw new ApiError(0, 'no_console', `The console does not respond. Is its process still running?${unknown}`);
  }
  const json = await response.json().catch(() => ({}));
  if (response.ok) return withNames(json);
  const { code = 'unknown', message = response.statusText } = json.error ?? {};
  if (response.status === 401 && path !== '/login') session.dispatchEvent(new Event('login'));
  throw new ApiError(response.status, code, message);
}

export const get = (path, parameters, signal) => call('GET', path, parameters, undefined, signal);
export const post = (path, body = {}) => call('POST', path, undefined, body);

/** Keys and values are {text} or, if they are not UTF-8, {hex}. A key that is a tuple also has {tuple}, a typed one only that. */
export function bytes(object, name) {
  const tuple = object[`${name}_tuple`];
  if (object[name] !== undefined) return { text: object[name], tuple };
  return object[`${name}_hex`] === undefined ? undefined : { hex: object[`${name}_hex`], tuple };
}

/** The fields or parameters that carry bytes under a name. */
export function field(name, value) {
  if (!value) return {};
  if (value.text === undefined && value.hex === undefined) return { [`${name}_tuple`]: value.tuple };
  return value.hex === undefined ? { [name]: value.text } : { [`${name}_hex`]: value.hex };
}

/** What the user has typed as a key or a prefix: a tuple if it is in parentheses and starts with a string or a number. */
export const typed = text => /^\(["\d-].*\)$/.test(text) ? { tuple: text } : { text };

export const same = (a, b) => a?.text === b?.text && a?.hex === b?.hex;

// Reading takes at most this part of the time: large clusters are asked less often.
const SHARE = 10;
// Least pause after a failure, and while the page is hidden.
const RETRY_MILLIS = 1000;

/**
 * Calls work now and again after each pause, but not while the page is hidden. Returns what ends it.
 * @param {number} millis least pause; 0: work waits by itself
 */
export function poll(work, millis, failed) {
  const control = new AbortController();
  let timer;
  let lastDuration = 0;
  const turn = async () => {
    clearTimeout(timer);
    const started = performance.now();
    if (control.signal.aborted) return;
    let idle = document.hidden;
    if (!idle) {
      try {
        await work(control.signal);
      } catch (failure) {
        if (control.signal.aborted) return;
        idle = true;
        failed(failure);
      }
    }
    // One slow response, as during an election, must not stop the page for ten times as long.
    const duration = performance.now() - started;
    const pause = Math.max(millis, SHARE * Math.min(duration, lastDuration));
    lastDuration = duration;
    clearTimeout(timer);
    if (!control.signal.aborted) timer = setTimeout(turn, Math.max(idle ? RETRY_MILLIS : 0, millis && pause));
  };
  const seen = () => document.hidden || turn();
  document.addEventListener('visibilitychange', seen);
  turn();
  return {
    now: turn,
    close() {
      control.abort();
      clearTimeout(timer);
      document.removeEventListener('visibilitychange', seen);
    },
  };
}
