package io.quorate.migration;

import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.TransportConfig;
import java.util.List;

/**
 * A channel to an etcd cluster.
 *
 * @deprecated use {@link io.quorate.client.migration.EtcdChannel}
 */
@Deprecated
@SuppressWarnings("SameNameButDifferent")
public final class EtcdChannel extends io.quorate.client.migration.EtcdChannel {
  public EtcdChannel(List<Endpoint> endpoints, TransportConfig transport) {
    super(endpoints, transport);
  }
}
