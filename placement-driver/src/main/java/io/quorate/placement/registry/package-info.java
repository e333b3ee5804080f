/**
 * What PD's leader knows from heartbeats: regions, leaders and available stores, and the clients
 * that watch the region map. Never persisted.
 */
@Internal
@NullMarked
package io.quorate.placement.registry;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
