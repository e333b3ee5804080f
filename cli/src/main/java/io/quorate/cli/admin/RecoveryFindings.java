package io.quorate.cli.admin;

import io.quorate.model.KeyRange;
import io.quorate.model.StoreNames;
import io.quorate.model.Wire;
import io.quorate.proto.RecoveryResponse;
import io.quorate.proto.StuckRegion.State;
import java.util.List;

/**
 * The keys that a cluster does not serve.
 *
 * @param stuck the regions without a majority
 * @param unreadable further ranges from which no read has succeeded
 * @param names the servers of the stores, as far as PD knows them
 */
record RecoveryFindings(RecoveryResponse stuck, List<KeyRange> unreadable, StoreNames names) {
  boolean isWhole() {
    return stuck.getStuck() == 0 && unreadable.isEmpty();
  }

  /** Returns the unreadable keys of which only lost stores can have data. */
  List<KeyRange> missing() {
    return stuck.getMissingList().stream()
        .map(Wire::range)
        .flatMap(range -> unreadable.stream().filter(range::overlaps).map(range::intersect))
        .toList();
  }

  /** Returns whether the stores' reports explain every range that is not served. */
  boolean isReported() {
    return unreadable.isEmpty()
        && stuck.getRegionsList().stream().noneMatch(region -> region.getState() == State.WAITING);
  }

  /** Returns whether waiting recovers no further region. */
  boolean isFinal() {
    return unreadable.isEmpty()
        && stuck.getRegionsList().stream()
            .allMatch(
                region -> region.getState() == State.GONE || region.getState() == State.BLOCKED);
  }
}
