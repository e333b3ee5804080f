/**
 * Rules for the order of requests in one region: the keys of a request, its admission, and the
 * writes in flight that a read must wait for. Pure: no threads, clocks or storage.
 */
@Internal
@NullMarked
package io.quorate.region.order;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
