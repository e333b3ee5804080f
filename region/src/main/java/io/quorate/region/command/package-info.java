/**
 * Commands in a region's log, with the rules that apply them. Pure: the result depends only on the
 * replicated state.
 */
@Internal
@NullMarked
package io.quorate.region.command;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
