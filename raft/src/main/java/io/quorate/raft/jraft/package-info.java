/**
 * What this module changes in jraft from outside. {@code docs/jraft.md} lists every patch.
 * Internal.
 */
@Internal
@NullMarked
package io.quorate.raft.jraft;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
