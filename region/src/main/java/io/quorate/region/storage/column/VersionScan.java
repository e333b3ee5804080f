package io.quorate.region.storage.column;

import io.quorate.model.Bytes;
import io.quorate.region.mvcc.KeyCursor;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionKey;

/**
 * Iterates over the keys of a range by passing all their versions. Not thread-safe. Must be closed.
 */
public final class VersionScan implements KeyCursor {
  private final VersionCursor versions;
  private final long revision;
  private final boolean values;
  private boolean started;

  /** @param versions a new cursor; closed with the walk */
  public VersionScan(VersionCursor versions, long revision, boolean values) {
    this.versions = versions;
    this.revision = revision;
    this.values = values;
  }

  /**
   * Returns the version of the first key at the revision, or {@link Version#NONE}. Closes the
   * cursor.
   */
  public static Version first(VersionCursor versions, long revision) {
    try (KeyCursor scan = new VersionScan(versions, revision, /* values= */ true)) {
      return scan.next() ? scan.version() : Version.NONE;
    }
  }

  @Override
  public boolean next() {
    if (started) {
      versions.advanceTo(VersionKey.after(versions.place()));
    } else {
      started = true;
      versions.startAt(revision);
    }
    while (versions.isValid() && VersionKey.revision(versions.place()) > revision) {
      versions.advanceTo(VersionKey.seekFrom(versions.place(), revision));
    }
    return versions.isValid();
  }

  @Override
  public Bytes key() {
    return VersionKey.key(versions.place());
  }

  @Override
  public boolean isLive() {
    return !VersionKey.isTombstone(versions.place());
  }

  @Override
  public Version version() {
    return versions.version(values);
  }

  @Override
  public void close() {
    versions.close();
  }
}
