package io.quorate.client;

import io.quorate.api.Internal;
import io.quorate.client.kv.Restoring;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.LoopChannel;
import io.quorate.client.transport.Unary;
import io.quorate.model.StoreDescriptor;
import io.quorate.namespace.InboundCopies;
import io.quorate.proto.etcd.DefragmentRequest;
import io.quorate.proto.etcd.MaintenanceGrpc;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Opens the clients that reach a namespace while a restore or migration has closed it. Stateless;
 * never blocks.
 *
 * @hidden
 */
@Internal
public final class CopyClients {
  private CopyClients() {}

  /** Opens a client that is served whether or not its namespace is closed. */
  public static QuorateClient open(ClientConfig config) {
    return QuorateClient.openForRun(config, InboundCopies.ANY_RUN);
  }

  /** Same, with the namespace, the credentials and the threads of another client. */
  public static QuorateClient ofAnyRun(QuorateClient client) {
    return ofRun(client, InboundCopies.ANY_RUN);
  }

  /** Opens a client that is served only while this run fills the namespace of another client. */
  public static QuorateClient ofRun(QuorateClient client, long run) {
    return client.forRun(run);
  }

  /**
   * Removes restored keys without a trace. Safe to retry.
   *
   * @param client of the run that fills the namespace
   * @param kvs in key order
   */
  public static CompletableFuture<?> erase(QuorateClient client, List<KeyValue> kvs) {
    return new Restoring(client.regions()).erase(kvs);
  }

  /** Returns whether a client was opened for a namespace by its name, even for {@code default}. */
  public static boolean hasNamedItsNamespace(QuorateClient client) {
    return client.isChild();
  }

  /** Makes a store free the disk space of removed keys, as {@code etcdctl defrag} does. */
  public static CompletableFuture<?> defragment(
      QuorateClient operator, StoreDescriptor store, Duration timeout) {
    LoopChannel channel = operator.rootChannels().open(Endpoint.parse(store.clientAddress()));
    return Unary.call(
            channel,
            MaintenanceGrpc.getDefragmentMethod(),
            DefragmentRequest.getDefaultInstance(),
            timeout.toNanos(),
            "")
        .whenComplete((response, failure) -> channel.close());
  }
}
