// The chosen namespace, and the names of all in place of their ids and prefixes.

const CHOSEN = 'quorate.namespace';

/** The stored keys of a namespace begin with nine bytes ff, 'ns' and its id. */
const PREFIX = /^f{18}6e73([0-9a-f]{8})(.*)$/;

let names = new Map();

/** @param namespaces all that the user may see */
export function learn(namespaces) {
  names = new Map(namespaces.map(({ id, name }) => [id, name]));
}

/** The namespace whose keys and leases are shown; undefined for that of the user. */
export const chosen = () => sessionStorage.getItem(CHOSEN) ?? undefined;

export function choose(name) {
  if (name && name !== 'default') sessionStorage.setItem(CHOSEN, name);
  else sessionStorage.removeItem(CHOSEN);
}

export const nameOf = id => names.get(id) ?? `dropped (${id})`;

function decode(hex) {
  const octets = Uint8Array.from(hex.match(/../g) ?? [], octet => parseInt(octet, 16));
  try {
    return { text: new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(octets) };
  } catch {
    return { hex };
  }
}

/** Splits a boundary of a region into its namespace and the key there. Only an operator receives keys with a prefix. */
export function locate(stored) {
  const parts = names.has(0) && PREFIX.exec(stored?.hex ?? '');
  if (!parts) return { key: stored };
  const id = parseInt(parts[1], 16);
  return { namespace: names.get(id) ?? 'unused', exists: names.has(id), key: decode(parts[2]) };
}
