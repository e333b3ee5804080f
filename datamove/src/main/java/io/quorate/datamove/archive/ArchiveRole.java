package io.quorate.datamove.archive;

import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** The part that the archive of one namespace has in the archive of a cluster. */
sealed interface ArchiveRole {
  /** The role of an archive that has only one namespace. */
  ArchiveRole ALONE = new First(() -> Long.MAX_VALUE);

  /**
   * Reports for all namespaces.
   *
   * @param others returns the revision up to which the others can be restored
   */
  record First(LongSupplier others) implements ArchiveRole {}

  /**
   * The archive of a further namespace.
   *
   * @param onRestorable receives the revision up to which it can be restored
   */
  record Tenant(LongConsumer onRestorable) implements ArchiveRole {}
}
