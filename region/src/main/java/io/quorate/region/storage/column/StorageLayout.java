package io.quorate.region.storage.column;

/**
 * Where a store keeps the versions of keys. A store only ever moves on to a later layout, as the
 * cluster's feature level rises.
 */
public enum StorageLayout {
  /** The family {@code data} has all versions. */
  VERSIONS,

  /** From feature level 6: the family {@code heads} also indexes the newest version of each key. */
  INDEXED,

  /**
   * From feature level 10: a short newest version is only in its head, and long values are in
   * {@link BlobFiles}.
   */
  IN_PLACE;

  public boolean hasHeads() {
    return this != VERSIONS;
  }
}
