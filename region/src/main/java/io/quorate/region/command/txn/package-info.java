/**
 * Log commands of transactions over several regions: prewrite, commit, rollback and lock
 * resolution.
 */
@Internal
@NullMarked
package io.quorate.region.command.txn;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
