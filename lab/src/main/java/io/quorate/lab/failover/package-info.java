/** Measures what clients notice while one of three servers fails, in Quorate and in etcd. */
@Internal
@NullMarked
package io.quorate.lab.failover;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
