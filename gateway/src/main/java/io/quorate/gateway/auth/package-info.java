/** etcd's Auth service, and the permissions that each call needs. */
@Internal
@NullMarked
package io.quorate.gateway.auth;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
