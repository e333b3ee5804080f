/** Checks and assembles the parts of a client. */
@Internal
@NullMarked
package io.quorate.client.setup;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
