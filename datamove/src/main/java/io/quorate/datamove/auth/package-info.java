/** Keeps a copy as closed as its source. Internal to this module. */
@Internal
@NullMarked
package io.quorate.datamove.auth;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
