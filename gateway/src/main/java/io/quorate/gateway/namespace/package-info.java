/** Selects the namespace of each call, and passes the call to the services of that namespace. */
@Internal
@NullMarked
package io.quorate.gateway.namespace;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
