/** Converts between the values of the API and their messages. */
@Internal
@NullMarked
package io.quorate.client.wire;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
