/** Whether the store can serve, and the handover of its leaders if it is isolated or stops. */
@Internal
@NullMarked
package io.quorate.store.health;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
