package io.quorate.region.mvcc;

import io.quorate.model.Bytes;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Shows some live keys of another scan as deleted. Not thread-safe. */
final class DeletingKeyScan implements KeyCursor {
  private final KeyCursor base;
  private final Function<Bytes, @Nullable Version> tombstones;
  private @Nullable Version tombstone;

  /** @param tombstones returns the tombstone of a live key; null if the key stays */
  DeletingKeyScan(KeyCursor base, Function<Bytes, @Nullable Version> tombstones) {
    this.base = base;
    this.tombstones = tombstones;
  }

  @Override
  public boolean next() {
    boolean found = base.next();
    tombstone = found && base.isLive() ? tombstones.apply(base.key()) : null;
    return found;
  }

  @Override
  public Bytes key() {
    return base.key();
  }

  @Override
  public boolean isLive() {
    return tombstone == null && base.isLive();
  }

  @Override
  public Version version() {
    return tombstone == null ? base.version() : tombstone;
  }

  @Override
  public void close() {
    base.close();
  }
}
