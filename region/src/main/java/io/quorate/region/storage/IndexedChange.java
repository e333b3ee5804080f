package io.quorate.region.storage;

import io.quorate.model.Bytes;

/**
 * An entry of the change index: a changed key without its value.
 *
 * @param place position of the change
 * @param key user key
 * @param delete whether the key was deleted
 */
public record IndexedChange(ChangeRevision place, Bytes key, boolean delete) {
  public long revision() {
    return place.revision();
  }
}
