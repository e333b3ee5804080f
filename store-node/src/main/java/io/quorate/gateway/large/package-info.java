/** Responses of etcd's API that are too large to be held in memory. Internal. */
@NullMarked
package io.quorate.gateway.large;

import org.jspecify.annotations.NullMarked;
