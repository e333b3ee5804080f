/** What a migration from etcd shares with its forwarding gateways. */
@NullMarked
package io.quorate.client.migration;

import org.jspecify.annotations.NullMarked;
