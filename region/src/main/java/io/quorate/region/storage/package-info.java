/**
 * The shared RocksDB as the regions of one store use it: column families, one atomic write per
 * applied batch, reads, and the cache of newest versions.
 */
@Internal
@NullMarked
package io.quorate.region.storage;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
