/**
 * Replacement for the classes of LMAX Disruptor that create rings; see {@link com.lmax.disruptor}.
 */
@Internal
@NullMarked
package com.lmax.disruptor.dsl;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
