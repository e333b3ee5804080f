package io.quorate.model;

import io.quorate.api.Internal;

/**
 * The first byte of every stored key. It separates system keys from user keys, so that users cannot
 * access system keys.
 *
 * @hidden
 */
@Internal
public enum Keyspace {
  SYSTEM('s'),
  USER('u');

  private final byte prefix;

  Keyspace(char prefix) {
    this.prefix = (byte) prefix;
  }

  public byte prefix() {
    return prefix;
  }
}
