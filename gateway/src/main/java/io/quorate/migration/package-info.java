/**
 * Moving the clients of an etcd cluster to this cluster without an interruption: the connection to
 * etcd, and gateways that forward to it.
 */
@Internal
@NullMarked
package io.quorate.migration;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
