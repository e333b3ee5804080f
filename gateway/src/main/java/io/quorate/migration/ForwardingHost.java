package io.quorate.migration;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerServiceDefinition;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.MetadataUtils;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeResult;
import io.quorate.client.migration.EtcdChannel;
import io.quorate.client.migration.MigrationKeys;
import io.quorate.client.placement.OracleState;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchListener;
import io.quorate.client.watch.WatchOptions;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.RepeatedFailureLog;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.model.Bytes;
import io.quorate.proto.health.HealthGrpc;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards the calls of a gateway to an etcd cluster until a migration opens this cluster, and
 * follows the migration through {@link MigrationKeys}. Owned by the gateway's process. Thread-safe.
 */
public final class ForwardingHost implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ForwardingHost.class);
  private static final long RETRY_MILLIS = 200;
  private static final long CLOSE_SECONDS = 2;
  private static final int MESSAGE_BYTES_MIN = 64 << 20;

  /** Calls that may wait while the clusters change places. */
  private static final int MAX_HELD = 10_000;

  private final QuorateClient client;

  /** Identifies this process. Its address does not. */
  private final String registration;

  private final EtcdChannel old;
  private final List<ServerServiceDefinition> services;
  private final Server inside;
  private final ManagedChannel channel;
  private final CallGate gate = new CallGate(MAX_HELD);
  /** Runs all steps one after another. */
  private final TaskScheduler thread = new TaskScheduler("gateway-forwarding");

  private final RepeatedFailureLog failures =
      new RepeatedFailureLog("migration state is unknown, retrying", LOG::warn);
  private volatile @Nullable Watch watch;

  /**
   * Starts to follow the migration. Calls wait until its state is known.
   *
   * @param client client of the new cluster
   * @param address address of this gateway for clients
   * @param tls whether clients reach it by TLS
   * @param old connection to the old cluster, closed with this object
   * @param cluster services of the new cluster
   * @param toCluster channel to these services
   */
  public ForwardingHost(
      QuorateClient client,
      String address,
      boolean tls,
      EtcdChannel old,
      List<ServerServiceDefinition> cluster,
      Channel toCluster) {
    this.client = client;
    this.registration = MigrationKeys.processName(address, new SecureRandom().nextLong());
    this.old = old;
    String url = (tls ? "https://" : "http://") + address;
    this.services = cluster.stream()
        .map(service -> service.getServiceDescriptor().getName().equals(HealthGrpc.SERVICE_NAME)
            ? service
            : ForwardedServices.of(service, url, withoutOwnName(old), toCluster, gate))
        .toList();
    String name = InProcessServerBuilder.generateName();
    ServerBuilder<?> server = InProcessServerBuilder.forName(name).directExecutor();
    services.forEach(server::addService);
    try {
      this.inside = server.build().start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    this.channel = InProcessChannelBuilder.forName(name)
        .directExecutor()
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .build();
    thread.execute(this::register);
  }

  /**
   * etcd takes the common name of the connection's certificate as the user of a call without a
   * token. That certificate is the gateway's. With the header of its own JSON gateway, etcd ignores
   * the name.
   */
  private static Channel withoutOwnName(Channel old) {
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("grpcgateway-accept", Metadata.ASCII_STRING_MARSHALLER),
        "application/grpc");
    return ClientInterceptors.intercept(old, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /**
   * Returns the maximum size of a forwarded response. It must fit into the heap and the network
   * buffers.
   */
  public static int messageBytesMax() {
    return (int) Math.max(
        MESSAGE_BYTES_MIN, Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / 5 * 2));
  }

  /** Returns the services for clients, instead of those of the new cluster. */
  public List<ServerServiceDefinition> services() {
    return services;
  }

  /** Returns a channel to {@link #services}, within the process. */
  public Channel inside() {
    return channel;
  }

  /** Registers before the first call is forwarded, so that no migration overlooks this gateway. */
  private void register() {
    attempt(this::register, () -> {
      client.put(MigrationKeys.gateway(registration), Bytes.utf8("0")).join();
      read();
      LOG.info("registered for the migration: gateway={}", registration);
    });
  }

  private void attempt(Runnable again, Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      failures.failed(e);
      thread.after(Duration.ofMillis(RETRY_MILLIS), again);
    }
  }

  /** Reads the state of the migration, and watches it from there on. */
  private void read() {
    RangeResult found = client.range(MigrationKeys.ALL).join();
    follow(find(found, MigrationKeys.PAUSE), find(found, MigrationKeys.OPEN));
    watch = client.watch(
        MigrationKeys.ALL, WatchOptions.DEFAULT.from(found.revision() + 1), new WatchListener() {
          @Override
          public void onUpdate(WatchUpdate update) {
            boolean matters = update.events().stream()
                .anyMatch(event -> event.key().equals(MigrationKeys.PAUSE)
                    || event.key().equals(MigrationKeys.OPEN));
            if (matters) {
              thread.execute(ForwardingHost.this::refresh);
            }
          }

          @Override
          public void onEnd(Throwable cause) {
            thread.execute(() -> attempt(ForwardingHost.this::restart, ForwardingHost.this::read));
          }
        });
  }

  private void restart() {
    attempt(this::restart, this::read);
  }

  private void refresh() {
    attempt(this::refresh, () -> {
      RangeResult found = client.range(MigrationKeys.ALL).join();
      follow(find(found, MigrationKeys.PAUSE), find(found, MigrationKeys.OPEN));
    });
  }

  private static Optional<KeyValue> find(RangeResult in, Bytes key) {
    return in.kvs().stream().filter(kv -> kv.key().equals(key)).findFirst();
  }

  private void follow(Optional<KeyValue> pause, Optional<KeyValue> open) {
    if (open.isPresent()) {
      long last = Long.parseLong(open.get().value().toUtf8());
      List<CallGate.Held> streams = gate.useNew();
      long compacted = client
          .placement()
          .oracle()
          .current()
          .thenApply(OracleState::compacted)
          .exceptionally(unavailable -> last)
          .join();
      streams.forEach(stream -> stream.handOver(last, compacted, thread));
      LOG.info("the new cluster is open, calls are no longer forwarded");
    } else if (pause.isPresent()) {
      long revision = pause.get().modRevision();
      LOG.info("calls wait for the new cluster, pause={}", revision);
      Futures.ignore(gate.hold().thenRunAsync(() -> acknowledge(revision), thread));
    } else {
      gate.useOld();
    }
  }

  private void acknowledge(long pause) {
    attempt(
        () -> acknowledge(pause),
        () -> client
            .put(MigrationKeys.gateway(registration), Bytes.utf8(Long.toString(pause)))
            .join());
  }

  /** Ends all forwarded calls. The migration does not wait for this gateway any more. */
  @Override
  public void close() {
    Watch open = watch;
    if (open != null) {
      open.close();
    }
    thread.interrupt(Duration.ZERO);
    try {
      gate.close().get(CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException | ExecutionException e) {
      LOG.info("calls in progress are ended: gateway={}", registration);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    // Only then leave the migration: a write that is still acknowledged would be missing in the new
    // cluster.
    old.close();
    channel.shutdownNow();
    inside.shutdownNow();
    unregister();
  }

  private void unregister() {
    try {
      client.delete(MigrationKeys.gateway(registration)).get(CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException | ExecutionException e) {
      LOG.warn(
          "gateway is still registered: remove it with 'quorate migrate --forget-gateway {}'",
          registration);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
