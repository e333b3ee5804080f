/** What a migration from etcd shares with its forwarding gateways. */
@Internal
@NullMarked
package io.quorate.client.migration;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
