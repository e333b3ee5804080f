// Dialogs that write: put, delete, and transactions.

import { bytes, field, post } from './api.js';
import { command, condition, operation, toHex } from './command.js';
import { ask, notice } from './dialog.js';
import { el } from './dom.js';
import { count, plain } from './format.js';

/** A text field would change other line ends and drop zero bytes. */
const asText = value => value.hex === undefined && !/[\r\0]/.test(value.text);

function check(answer, done, creates = false) {
  if (!answer.succeeded) {
    if (creates) throw new Error('This key exists. Open it to change its value.');
    throw new Error(answer.current_revision
      ? `The key has changed since it was read: it is at revision ${count(answer.current_revision)} now.`
      : 'The key has been deleted since it was read.');
  }
  notice(`Done at revision ${count(answer.revision)}.`);
  done();
}

/** Puts a new key, or a new value if kv is given. */
export function put(kv, prefix, done) {
  const key = kv && bytes(kv, 'key');
  const value = kv ? bytes(kv, 'value') : { text: '' };
  const text = asText(value);
  const read = fields => ({
    key: key ?? { [fields.form]: fields.key },
    value: text ? { text: fields.value } : { hex: fields.value.replace(/\s/g, '') },
  });
  return ask({
    title: kv ? `Edit ${plain(key)}` : 'Put a key',
    action: 'Put',
    text: kv ? 'Written only if nobody has changed the key since it was read. It keeps its lease or deadline.' : 'Written only if the key does not exist.',
    fields: [
      !kv && { name: 'key', label: 'Key', value: prefix?.text ?? '' },
      !kv && { name: 'form', label: 'Form of the key', options: [{ value: 'text', label: 'Text' }, { value: 'tuple', label: 'Tuple, such as ("app", 7)' }] },
      { name: 'value', label: text ? 'Value' : 'Value in hexadecimal', value: text ? value.text : toHex(value), lines: 10 },
      !kv && { name: 'lease', label: 'Lease', hint: 'Empty: the key stays until it is deleted.' },
    ].filter(Boolean),
    command: fields => {
      const now = read(fields);
      // 'quorate txn' has neither leases nor tuples, and 'quorate put' would replace an existing key.
      if (fields.lease || (!kv && now.key.tuple !== undefined)) return undefined;
      return command('txn', '--when', condition({ target: 'mod', key: now.key, relation: '=', operand: kv?.mod_revision ?? 0 }),
        '--then', operation({ operation: 'put', ...now, keepDeadline: Boolean(kv) }));
    },
    run: async fields => {
      const now = read(fields);
      check(await post('/key/put', {
        ...field('key', now.key), ...field('value', now.value),
        ...kv ? { expected_revision: kv.mod_revision, keep_lease: true } : { expected_revision: 0, lease: fields.lease },
      }), () => done(now.key), !kv);
    },
  });
}

export function remove(kv, done) {
  const key = bytes(kv, 'key');
  return ask({
    title: `Delete ${plain(key)}`,
    action: 'Delete',
    danger: true,
    text: 'Deleted only if nobody has changed the key since it was read. Its history stays until it is compacted.',
    command: () => command('txn', '--when', condition({ target: 'mod', key, relation: '=', operand: kv.mod_revision }),
      '--then', operation({ operation: 'del', key })),
    run: async () => check(await post('/key/delete', { ...field('key', key), expected_revision: kv.mod_revision }), done),
  });
}

const select = (name, ...options) => el('select', { name, 'aria-label': name }, options.map(option => el('option', {}, option)));
const input = (name, placeholder) => el('input', { name, placeholder, 'aria-label': placeholder, spellcheck: 'false' });

/** A list of lines that grows and shrinks. */
function lines(title, make) {
  const list = el('div.lines');
  const add = () => {
    const line = el('div', {}, make(), el('button.quiet', { type: 'button', title: 'Remove this line', onclick: () => line.remove() }, '×'));
    list.append(line);
  };
  return {
    add,
    element: el('fieldset', {}, el('legend', {}, title), list, el('button.quiet', { type: 'button', onclick: add }, 'Add a line')),
    read: () => [...list.children].map(line => Object.fromEntries([...line.querySelectorAll('[name]')].map(({ name, value }) => [name, value])))
      .filter(line => line.key !== ''),
  };
}

const operationLine = () => [select('operation', 'put', 'get', 'del'), input('key', 'key'), input('value', 'value, for put')];

/** Conditions, and what is done if they hold or not. */
export function transaction(done) {
  const when = lines('If all of these hold', () => [
    select('target', 'version', 'create', 'mod', 'lease', 'value'), input('key', 'key'), select('relation', '=', '!=', '<', '>'), input('operand', '0')]);
  const then = lines('do', operationLine);
  const otherwise = lines('otherwise', operationLine);
  when.add();
  then.add();
  const wrap = (write, all) => all.map(line => write({
    ...line, key: { text: line.key }, value: { text: line.value }, operand: line.target === 'value' ? { text: line.operand } : line.operand || '0',
  }));
  const read = () => ({
    when: when.read().map(line => ({ ...line, operand: line.operand || (line.target === 'value' ? '' : '0') })),
    then: then.read(),
    else: otherwise.read(),
  });
  return ask({
    title: 'Transaction', action: 'Commit', content: [when.element, then.element, otherwise.element], values: read,
    command: all => command('txn', wrap(condition, all.when).flatMap(line => ['--when', line]),
      wrap(operation, all.then).flatMap(line => ['--then', line]), wrap(operation, all.else).flatMap(line => ['--else', line])),
    run: async all => {
      const answer = await post('/txn', {
        ...all, when: all.when.map(({ operand, ...line }) => ({ ...line, [line.target === 'lease' ? 'operand_hex' : 'operand']: operand })),
      });
      const found = answer.results.flatMap(result => result.kvs ?? []).map(kv => `${plain(bytes(kv, 'key'))} = ${plain(bytes(kv, 'value'))}`);
      notice(`${answer.succeeded ? 'The conditions held' : 'A condition did not hold'}: revision ${count(answer.revision)}. ${found.join(', ')}`);
      done();
    },
  });
}
