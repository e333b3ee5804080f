package io.quorate.region.command;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.mvcc.KeyCursor;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionSource;

/**
 * One condition of a transaction. For a range, every key must meet it; an empty range counts as one
 * absent key.
 *
 * @param range user keys
 * @param target field of the key to compare
 * @param relation required relation of the field to the operand
 * @param number operand for every target except {@code VALUE}
 * @param value operand for {@code VALUE}
 */
public record Compare(KeyRange range, Target target, Relation relation, long number, Bytes value) {
  /** Field of the key to compare. */
  public enum Target {
    VERSION,
    CREATE,
    MOD,
    VALUE,
    LEASE
  }

  /** Required relation of the field to the operand. */
  public enum Relation {
    EQUAL,
    GREATER,
    LESS,
    NOT_EQUAL
  }

  /** Returns whether the state meets the condition. */
  public boolean holds(VersionSource state) {
    if (range.isSingle()) {
      Bytes key = range.start();
      return holds(target == Target.VALUE ? state.newest(key) : state.head(key));
    }
    boolean any = false;
    if (!range.isEmpty()) {
      try (KeyCursor scan = state.keyCursor(range, VersionSource.NEWEST, target == Target.VALUE)) {
        while (scan.next()) {
          if (scan.isLive()) {
            any = true;
            if (!holds(scan.version())) {
              return false;
            }
          }
        }
      }
    }
    return any || holds(Version.NONE);
  }

  private boolean holds(Version version) {
    Version seen = version.orAbsent();
    if (target == Target.VALUE) {
      // The value of an absent key meets no condition, not even NOT_EQUAL (etcd apply_auth/txn:
      // applyCompare).
      return seen.isLive() && holds(seen.value().compareTo(value));
    }
    long actual = switch (target) {
      case VERSION -> seen.version();
      case CREATE -> seen.createRevision();
      case MOD -> seen.modRevision();
      case LEASE -> seen.lease();
      case VALUE ->
        throw new IllegalStateException("numeric targets are handled before the switch");
    };
    return holds(Long.compare(actual, number));
  }

  private boolean holds(int order) {
    return switch (relation) {
      case EQUAL -> order == 0;
      case GREATER -> order > 0;
      case LESS -> order < 0;
      case NOT_EQUAL -> order != 0;
    };
  }
}
