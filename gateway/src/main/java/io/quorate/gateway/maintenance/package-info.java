/** etcd's Maintenance and Cluster services, and gRPC's health service. */
@Internal
@NullMarked
package io.quorate.gateway.maintenance;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
