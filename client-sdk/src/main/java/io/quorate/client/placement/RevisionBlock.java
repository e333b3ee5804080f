package io.quorate.client.placement;

import io.quorate.api.Internal;

/**
 * Consecutive revisions that were assigned to one caller.
 *
 * @param first lowest revision
 * @param last highest revision
 * @param state PD's state in the same response
 * @hidden
 */
@Internal
public record RevisionBlock(long first, long last, OracleState state) {}
