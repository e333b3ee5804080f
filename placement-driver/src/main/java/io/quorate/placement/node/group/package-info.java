/** PD's Raft group as its services use it, and the errors that they return. */
@Internal
@NullMarked
package io.quorate.placement.node.group;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
