// The frame: navigation, login, theme, and the state of the cluster in the corner.

import { get, poll, post, remember, session } from './api.js';
import { el, fill } from './dom.js';
import { ask, closeDialogs } from './dialog.js';
import { login } from './login.js';
import { choose, chosen, learn } from './namespace.js';
import * as overview from './overview.js';
import * as heat from './heat.js';
import * as regions from './regions.js';
import * as region from './region.js';
import * as store from './store.js';
import * as keys from './keys.js';
import * as leases from './leases.js';
import * as namespaces from './namespaces.js';

const PAGES = [
  { path: 'overview', title: 'Overview', page: overview },
  { path: 'heat', title: 'Heat map', page: heat },
  { path: 'regions', title: 'Regions', page: regions },
  { path: 'keys', title: 'Keys', page: keys, inNamespace: true },
  { path: 'leases', title: 'Leases and locks', page: leases, inNamespace: true },
  { path: 'namespaces', title: 'Namespaces', page: namespaces },
];
const DETAILS = new Map([['regions', region], ['stores', store]]);
const THEME = 'quorate.theme';
const THEMES = ['light dark', 'light', 'dark'];

const nav = el('nav', { 'aria-label': 'Pages' });
const trouble = el('span.trouble', { role: 'status' });
const health = el('a.health', { href: '#/overview' });
const user = el('span.user');
const namespace = el('select', { 'aria-label': 'Namespace', onchange: switchNamespace });
const main = el('main');
const theme = el('button.quiet', { type: 'button', title: 'Theme: as the system, light or dark', onclick: nextTheme });
let open;
let identity = {};
let visible = [];

function applyTheme(name) {
  document.documentElement.style.colorScheme = name;
  theme.textContent = { light: 'Light', dark: 'Dark' }[name] ?? 'Auto';
  open?.redraw?.();
}

function nextTheme() {
  const next = THEMES[(THEMES.indexOf(localStorage.getItem(THEME) ?? THEMES[0]) + 1) % THEMES.length];
  localStorage.setItem(THEME, next);
  applyTheme(next);
}

/** The address after '#/': path, id and parameters. */
function route() {
  const [path, query] = location.hash.replace(/^#\//, '').split('?');
  const [name, id] = path.split('/');
  return { name: name || 'overview', id, parameters: new URLSearchParams(query) };
}

function drawSwitch() {
  const selected = chosen() ?? 'default';
  // A namespace that was dropped stays selected, so that no edit meant for it goes to another one.
  const names = new Set([...visible, selected]);
  const offered = PAGES.find(page => page.path === route().name)?.inNamespace && visible.includes('default') && names.size > 1;
  if (!offered) namespace.remove();
  else if (!namespace.isConnected) health.before(namespace);
  fill(namespace, [...names].map(name => el('option', {}, name)));
  namespace.value = selected;
}

function switchNamespace() {
  choose(namespace.value);
  open?.close();
  open = undefined;
  history.replaceState(null, '', `#/${route().name}`);
  show();
}

async function readNamespaces(signal) {
  const all = (await get('/namespaces', {}, signal)).namespaces;
  learn(all);
  visible = all.map(({ name }) => name);
  drawSwitch();
}

function show() {
  const at = route();
  const found = PAGES.find(page => page.path === at.name) ?? PAGES[0];
  fill(nav, PAGES.map(({ path, title }, i) => el('a', {
    href: `#/${path}`, 'aria-current': path === found.path && 'page', title: `${title} (${i + 1})`,
  }, title)));
  document.title = `${found.title} · Quorate`;
  drawSwitch();
  if (open?.stay?.(at)) return;
  open?.close();
  main.className = found.path;
  main.replaceChildren();
  const page = (at.id && DETAILS.get(at.name)) || found.page;
  open = page.open(main, at, { identity, drawHealth, failed, recovered });
}

/** Shows a failure. What was read before stays, and is marked as old. */
function failed(failure) {
  if (failure.code === 'login_required') return;
  trouble.textContent = `${failure.message} · not current`;
  document.body.classList.add('stale');
}

function recovered() {
  trouble.textContent = '';
  document.body.classList.remove('stale');
}

function drawHealth({ health: { state, summary } }) {
  const words = { ok: 'Healthy', notice: 'Healthy', warning: 'Degraded', critical: 'Unhealthy' }[state];
  health.className = `health ${state}`;
  health.title = summary;
  health.textContent = words;
}

let watching;
let asking = false;

async function start(message) {
  closeDialogs();
  open?.close();
  open = undefined;
  watching?.close();
  fill(user);
  namespace.remove();
  visible = [];
  try {
    identity = await get('/session');
  } catch (failure) {
    if (failure.status === 401) remember();
    main.className = '';
    main.replaceChildren(el('p.error', {}, failure.message), el('button', { type: 'button', onclick: () => start() }, 'Try again'));
    return;
  }
  if (identity.login_required) {
    choose();
    nav.replaceChildren();
    main.className = '';
    login(main, identity.message ?? message, () => start());
    return;
  }
  if (identity.user) {
    fill(user, identity.user, el('button.quiet', { type: 'button', onclick: logOut }, 'Log out'));
  }
  watching = poll(async signal => {
    await Promise.all([
      readNamespaces(signal),
      route().name !== 'overview' && get('/overview', {}, signal).then(drawHealth), // That page reads it itself.
    ]);
  }, 15000, failed);
  show();
}

async function logOut() {
  try {
    await post('/logout');
  } catch (failure) {
    failed(failure);
    return;
  }
  remember();
  await start();
}

session.addEventListener('login', async () => {
  if (asking) return;
  asking = true;
  remember();
  await start('The session has ended. Log in again.');
  asking = false;
});

document.addEventListener('keydown', event => {
  if (event.target.matches('input, textarea, select') || event.ctrlKey || event.metaKey || event.altKey) return;
  const page = PAGES[Number(event.key) - 1];
  if (page && !identity.login_required) location.hash = `#/${page.path}`;
  if (event.key === '/') {
    const search = main.querySelector('input[type=search]');
    if (search) {
      event.preventDefault();
      search.focus();
    }
  }
  if (event.key === '?') ask({ title: 'Keyboard', action: 'Close', run: () => true, text: el('dl.facts', {},
    [['1 to 6', 'open a page'], ['/', 'search'], ['Arrows, Enter', 'move in a table or tree, open'],
      ['Esc', 'close a dialog, reset the zoom'], ['?', 'this list']].map(([keys, what]) => [el('dt', {}, keys), el('dd', {}, what)])) });
});
addEventListener('hashchange', () => {
  closeDialogs();
  if (!identity.login_required) show();
});

document.body.prepend(
  el('header', {}, el('a.brand', { href: '#/overview' }, 'Quorate'), nav, trouble, health, user, theme), main);
applyTheme(localStorage.getItem(THEME) ?? THEMES[0]);
start();
