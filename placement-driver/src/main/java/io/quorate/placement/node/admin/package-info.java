/** The services for operators, and the scheduling, load and history state that they control. */
@Internal
@NullMarked
package io.quorate.placement.node.admin;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
