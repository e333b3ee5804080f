package io.quorate.region.command;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.mvcc.KeyCursor;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionSource;
import java.util.Set;

/**
 * Shows the versions of one command with the values that they {@linkplain Mutation#omitsValue
 * omit}. Not thread-safe.
 */
final class KeptValues implements VersionSource {
  private final VersionSource during;
  private final VersionSource before;
  private final long commandRevision;
  private final Set<Integer> omitted;

  /**
   * @param during the state with the command's versions so far
   * @param omitted sub-revisions of those without their values; the command adds to them
   */
  KeptValues(
      VersionSource during, VersionSource before, long commandRevision, Set<Integer> omitted) {
    this.during = during;
    this.before = before;
    this.commandRevision = commandRevision;
    this.omitted = omitted;
  }

  private Version withValue(Bytes key, Version version) {
    return version.modRevision() == commandRevision && omitted.contains(version.sub())
        ? version.withValue(before.newest(key).value())
        : version;
  }

  @Override
  public Version newest(Bytes key) {
    return withValue(key, during.newest(key));
  }

  @Override
  public Version head(Bytes key) {
    return during.head(key);
  }

  @Override
  public Version at(Bytes key, long revision) {
    return withValue(key, during.at(key, revision));
  }

  @Override
  public KeyCursor keyCursor(KeyRange range, long revision, boolean values) {
    return withValues(during.keyCursor(range, revision, values), values);
  }

  @Override
  public KeyCursor scanReverse(KeyRange range, long revision, boolean values) {
    return withValues(during.scanReverse(range, revision, values), values);
  }

  private KeyCursor withValues(KeyCursor scan, boolean values) {
    if (!values || omitted.isEmpty()) {
      return scan;
    }
    return new KeyCursor() {
      @Override
      public boolean next() {
        return scan.next();
      }

      @Override
      public Bytes key() {
        return scan.key();
      }

      @Override
      public boolean isLive() {
        return scan.isLive();
      }

      @Override
      public Version version() {

        return withValue(scan.key(), scan.version());
      }

      @Override
      public void close() {
        scan.close();
      }
    };
  }
}
