package io.quorate.client.placement;

import io.quorate.api.Internal;

/**
 * Receives changed regions on the placement client's I/O thread. Must never block.
 *
 * @hidden
 */
@Internal
public interface RegionsListener {
  /** Receives a full listing after each connect, and then the changes. */
  void changed(RegionListing changes);
}
