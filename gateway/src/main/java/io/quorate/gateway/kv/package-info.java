/** etcd's KV service. */
@Internal
@NullMarked
package io.quorate.gateway.kv;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
