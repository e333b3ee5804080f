package io.quorate.client.placement;

import io.quorate.api.Internal;
import io.quorate.model.Protocol;
import io.quorate.proto.HeldBarrier;
import java.util.List;
import java.util.Optional;

/**
 * Keeps copies out of a cluster apart from copies into it. A restore and a migration write keys at
 * past revisions, which a feed or a backup would miss. All of them hold a GC barrier, whose name
 * tells their kind. Pure.
 *
 * @hidden
 */
@Internal
public final class BarrierConflicts {
  private static final List<String> READERS = List.of("changes-", "backup-", "snapshot-");

  private BarrierConflicts() {}

  public static boolean isRestore(String barrier) {
    return isOf(Protocol.RESTORE_BARRIER, barrier);
  }

  public static boolean isMigration(String barrier) {
    return isOf(Protocol.MIGRATION_BARRIER, barrier);
  }

  /** Returns why the owner of a barrier with this name must not run beside the owners of these. */
  static Optional<String> of(String name, List<HeldBarrier> held) {
    return held.stream()
        .filter(other ->
            writesPast(name) ? reads(other.getName()) : reads(name) && writesPast(other.getName()))
        .findFirst()
        .map(other -> (writesPast(name)
                ? "'" + other.getOwner()
                    + "' copies this cluster and would miss the new keys: stop it"
                : "'" + other.getOwner()
                    + "' is filling this cluster, and a backup, feed or mirror would miss its keys: let it finish, or give it up")
            + " and run 'quorate safepoint release " + other.getName() + "'");
  }

  private static boolean writesPast(String barrier) {
    return isRestore(barrier) || isMigration(barrier);
  }

  private static boolean reads(String barrier) {
    return READERS.stream().anyMatch(barrier::startsWith);
  }

  private static boolean isOf(String name, String barrier) {
    return barrier.equals(name) || barrier.startsWith(name + "@");
  }
}
