/**
 * Versions of keys: their encoding, and reads of keys and ranges at a revision. Pure: no RocksDB,
 * threads or clocks.
 */
@Internal
@NullMarked
package io.quorate.region.mvcc;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
