/** Encoded responses to large range requests of etcd's API. */
@Internal
@NullMarked
package io.quorate.gateway.range;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
