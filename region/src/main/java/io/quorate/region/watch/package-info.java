/**
 * Watches of one region: their registration, their progress, and the delivery of events from the
 * log or the disk. Independent of the transport, which provides a
 * {@link io.quorate.region.watch.WatchSink}.
 */
@Internal
@NullMarked
package io.quorate.region.watch;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
