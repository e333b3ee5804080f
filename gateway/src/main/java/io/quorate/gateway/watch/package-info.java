/** etcd's Watch service. */
@Internal
@NullMarked
package io.quorate.gateway.watch;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
