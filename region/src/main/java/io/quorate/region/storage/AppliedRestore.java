package io.quorate.region.storage;

import io.quorate.model.KeyRange;
import io.quorate.region.command.Restore;

/**
 * A command that has changed the past, so that watches cannot continue.
 *
 * @param revision revision of the command; its versions have earlier ones
 */
public record AppliedRestore(Restore command, long revision) {
  /**
   * Returns whether a watch of the range must end. A migration watches its own keys while it copies
   * others.
   */
  public boolean affects(KeyRange range) {
    return !command.newestWins() || command.kvs().stream().anyMatch(kv -> range.contains(kv.key()));
  }

  /**
   * Returns the least revision at which a watch can resume from now on. A migration follows all
   * changes, and its watches continue at revisions of the source.
   */
  public long firstResumable() {
    return command.newestWins() ? 0 : revision + 1;
  }
}
