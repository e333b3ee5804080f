/** The encodings of stored records. */
@Internal
@NullMarked
package io.quorate.region.storage.format;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
