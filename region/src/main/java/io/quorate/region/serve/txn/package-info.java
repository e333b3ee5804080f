/**
 * Transactions at the leader of a region: state queries, heartbeats, expired locks and waits for
 * locks.
 */
@Internal
@NullMarked
package io.quorate.region.serve.txn;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
