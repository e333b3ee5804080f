/** The service for stores and clients: registration, heartbeats, revisions and routing. */
@Internal
@NullMarked
package io.quorate.placement.node.serve;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
