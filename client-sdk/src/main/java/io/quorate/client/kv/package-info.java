/** Operations on keys and ranges over any number of regions. */
@Internal
@NullMarked
package io.quorate.client.kv;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
