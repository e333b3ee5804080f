/** The load of Kubernetes' API servers, for any server of etcd's API. */
@NullMarked
package io.quorate.bench.controlplane;

import org.jspecify.annotations.NullMarked;
