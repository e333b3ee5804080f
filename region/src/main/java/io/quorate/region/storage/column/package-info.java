/** The column families of a store's RocksDB, and access to them by key and range. */
@Internal
@NullMarked
package io.quorate.region.storage.column;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
