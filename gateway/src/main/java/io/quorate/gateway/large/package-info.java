/** Responses of etcd's API that are too large to be held in memory. Internal. */
@Internal
@NullMarked
package io.quorate.gateway.large;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
