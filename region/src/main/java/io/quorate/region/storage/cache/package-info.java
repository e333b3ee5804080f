/** Caches of the newest versions and of key counts. */
@Internal
@NullMarked
package io.quorate.region.storage.cache;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
