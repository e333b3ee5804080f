/** Deletes keys whose time to live has passed. */
@Internal
@NullMarked
package io.quorate.region.serve.expiry;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
