/** The exchange with PD: heartbeats and what they report, revisions, and PD's commands. */
@Internal
@NullMarked
package io.quorate.store.placement;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
