package io.quorate.client.typed;

import java.util.Optional;

/**
 * One change of a key.
 *
 * @param value empty if the key was deleted
 */
public record Change<K, V>(K key, Optional<V> value, long revision) {}
