// Asks before something is changed, and shows the command that does the same.

import { el, fill } from './dom.js';

const COMMAND_SHOWN = 400;

/** A command that can be copied. A long one is cut, and copied whole. */
export function commandLine(text) {
  const button = el('button.quiet', {
    type: 'button',
    title: 'Copy the command',
    onclick: async () => {
      await navigator.clipboard?.writeText(text);
      button.textContent = 'Copied';
      setTimeout(() => { button.textContent = 'Copy'; }, 1500);
    },
  }, 'Copy');
  return el('span.command', {}, el('code', {}, text.length > COMMAND_SHOWN ? `${text.slice(0, COMMAND_SHOWN)} …` : text), button);
}

function control({ label, name, value = '', options, lines, hint }) {
  const input = options
    ? el('select', { name }, options.map(option => el('option', { value: String(option.value) }, option.label)))
    : el(lines ? 'textarea' : 'input', { name, rows: lines, spellcheck: 'false', autocomplete: 'off' });
  if (!options || value !== '') input.value = value;
  return el('label', {}, el('span', {}, label), input, hint && el('small', {}, hint));
}

/**
 * Opens a dialog.
 * @param {Object} what title, text, fields (or content and values() to read it), action (the button's words), danger,
 *     command(values) returns the equivalent command, run(values) does it
 * @returns {Promise} the result of run; undefined if the user cancelled
 */
export function ask(what) {
  return new Promise(resolve => {
    const error = el('p.error', { role: 'alert' });
    const line = el('div');
    const fields = what.content ?? (what.fields ?? []).map(control);
    const confirm = el(`button.${what.danger ? 'danger' : 'primary'}`, { type: 'submit' }, what.action);
    const form = el('form', { method: 'dialog' },
      el('h2', {}, what.title),
      what.text && el('p', {}, what.text),
      fields, line, error,
      el('div.buttons', {},
        el('button', { type: 'button', onclick: () => dialog.close() }, 'Cancel'), confirm));
    const dialog = el('dialog', {}, form);
    const values = what.values ?? (() => Object.fromEntries(new FormData(form)));
    const refresh = () => {
      const same = what.command?.(values());
      fill(line, same && [el('p.same', {}, 'The same from a shell:'), commandLine(same)]);
    };
    let result;
    form.addEventListener('input', refresh);
    form.addEventListener('click', refresh);
    form.addEventListener('submit', async event => {
      event.preventDefault();
      confirm.disabled = true;
      error.textContent = '';
      try {
        result = await what.run(values()) ?? true;
        dialog.close();
      } catch (failure) {
        error.textContent = failure.message;
        confirm.disabled = false;
      }
    });
    dialog.addEventListener('close', () => {
      dialog.remove();
      resolve(result);
    });
    document.body.append(dialog);
    refresh();
    dialog.showModal();
    if (!what.content && !fields.length) confirm.focus();
  });
}

export function closeDialogs() {
  document.querySelectorAll('dialog, .notice').forEach(each => each.close ? each.close() : each.remove());
}

/** Says something in the corner for a few seconds. */
export function notice(text) {
  document.querySelector('.notice')?.remove();
  const note = el('div.notice', { role: 'status' }, text);
  document.body.append(note);
  setTimeout(() => note.remove(), 5000);
}
