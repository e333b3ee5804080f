/** etcd's v3 API on top of the client SDK. It runs on every store or in a separate process. */
@Internal
@NullMarked
package io.quorate.gateway;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
