package io.quorate.region.storage;

import io.quorate.api.Internal;
import io.quorate.region.command.Mutation;
import io.quorate.region.mvcc.Version;
import org.jspecify.annotations.Nullable;

/**
 * The versions that an applied write has replaced, as far as apply has them in memory. Apply thread
 * only.
 *
 * @hidden
 */
@Internal
@FunctionalInterface
public interface PreviousVersions {
  PreviousVersions UNKNOWN = mutation -> null;

  /**
   * Returns the version of the mutation's key before its revision, with the value; null if that
   * needs a read.
   */
  @Nullable
  Version before(Mutation mutation);
}
