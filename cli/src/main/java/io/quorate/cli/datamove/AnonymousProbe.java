package io.quorate.cli.datamove;

import io.grpc.StatusRuntimeException;
import io.quorate.client.QuorateClient;
import io.quorate.client.migration.EtcdChannel;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.TlsConfig;
import io.quorate.client.transport.TransportConfig;
import io.quorate.datamove.auth.AuthTarget;
import io.quorate.datamove.etcd.EtcdClient;
import io.quorate.proto.etcd.AuthGrpc;
import io.quorate.proto.etcd.AuthStatusRequest;
import java.util.List;
import java.util.Optional;

/** Finds out whether a cluster admits clients without a certificate and a login. Blocks. */
final class AnonymousProbe {
  private AnonymousProbe() {}

  /**
   * Returns true if the cluster requires a login, or if each store that responds requires a
   * certificate.
   *
   * @param operator a client of {@code default}
   * @param transport that of this client
   */
  static boolean isRefused(QuorateClient operator, TransportConfig transport) {
    if (new AuthTarget(operator).isEnabled()) {
      return true;
    }
    Optional<TlsConfig> tls = transport.tls().filter(own -> own.identity().isPresent());
    if (tls.isEmpty()) {
      return false;
    }
    TransportConfig anonymous =
        transport.withTls(new TlsConfig(tls.get().trusted(), Optional.empty()));
    // A failure says nothing about a store that does not respond to the certificate either.
    List<Endpoint> running = operator.placement().stores().join().getStoresList().stream()
        .map(store -> Endpoint.parse(store.getStore().getClientAddress()))
        .filter(store -> responds(store, transport))
        .toList();
    return !running.isEmpty() && running.stream().noneMatch(store -> responds(store, anonymous));
  }

  private static boolean responds(Endpoint store, TransportConfig transport) {
    try (EtcdChannel channel = new EtcdChannel(List.of(store), transport)) {
      return EtcdClient.within(AuthGrpc.newBlockingStub(channel))
          .authStatus(AuthStatusRequest.getDefaultInstance())
          .hasHeader();
    } catch (StatusRuntimeException e) {
      return false;
    }
  }
}
