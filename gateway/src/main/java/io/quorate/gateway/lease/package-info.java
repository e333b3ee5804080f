/** etcd's Lease service. */
@Internal
@NullMarked
package io.quorate.gateway.lease;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
