// The command line that does the same as a button.

import { chosen } from './namespace.js';

/** Quotes a word for a POSIX shell where it needs it. */
export function quote(word) {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

/** Joins words to a command; bytes that are not text need --hex, which then applies to all keys and values. */
export function command(...words) {
  const all = words.flat().filter(word => word !== undefined && word !== null && word !== '');
  const hex = all.some(word => word.hex !== undefined);
  const texts = all.map(word => typeof word === 'object' ? quote(hex ? toHex(word) : word.text) : quote(String(word)));
  const namespace = chosen() && all[0] !== 'region' ? ['--namespace', chosen()] : [];
  return ['quorate', ...texts, ...(hex ? ['--hex'] : []), ...namespace].join(' ');
}

export function toHex(bytes) {
  if (bytes.hex !== undefined) return bytes.hex;
  return [...new TextEncoder().encode(bytes.text)].map(byte => byte.toString(16).padStart(2, '0')).join('');
}

/** A word inside a condition or operation, with the escapes that 'quorate txn' knows. */
function inner(bytes) {
  if (bytes.hex !== undefined) return `"${bytes.hex.replace(/../g, '\\x$&')}"`;
  const escaped = bytes.text.replace(/[\\"]/g, '\\$&').replaceAll('\n', '\\n').replaceAll('\t', '\\t')
    .replace(/[\u0000-\u001f\u007f]/g, sign => `\\x${sign.charCodeAt(0).toString(16).padStart(2, '0')}`);
  return `"${escaped}"`;
}

/** A condition as 'quorate txn --when' reads it. */
export function condition({ target, key, relation, operand }) {
  if (target === 'lease' && /^[0-9a-f]{1,16}$/i.test(operand)) return `lease(${inner(key)}) ${relation} ${BigInt.asIntN(64, BigInt(`0x${operand}`))}`;
  return `${target}(${inner(key)}) ${relation} ${target === 'value' ? inner(operand) : operand}`;
}

/** An operation as 'quorate txn --then' reads it. */
export function operation({ operation: kind, key, value, prefix, keepDeadline }) {
  const separator = kind !== 'put' && key.text?.startsWith('-') && '--';
  return [kind, prefix && '--prefix', separator, inner(key), kind === 'put' && inner(value), keepDeadline && '--keep-deadline'].filter(Boolean).join(' ');
}
