/** etcd's Lock and Election services. */
@Internal
@NullMarked
package io.quorate.gateway.lock;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
