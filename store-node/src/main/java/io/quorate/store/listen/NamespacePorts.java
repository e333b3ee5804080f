package io.quorate.store.listen;

import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.RepeatedFailureLog;
import io.quorate.concurrent.Termination;
import io.quorate.gateway.EtcdGateway;
import io.quorate.gateway.http.LateHttp;
import io.quorate.namespace.NamespaceTable;
import io.quorate.store.StoreStartException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a process listening on the ports of the namespaces, and frees what its gateway holds for dropped ones. Of several
 * processes with the same address, the first one gets a port, and another one takes over when that stops. Has its own thread.
 */
public final class NamespacePorts implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NamespacePorts.class);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

  private record Open(ListenerHost listener, EtcdGateway.Port services) {
    void close() {
      listener.close();
      services.close();
    }
  }

  private final EtcdGateway gateway;
  private final ListenerHost clients;
  private final GrpcMetrics metrics;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("namespace-ports"));
  private final RepeatedFailureLog failures =
      new RepeatedFailureLog("updating the ports of namespaces failed", LOG::error);
  private final AtomicBoolean refreshing = new AtomicBoolean();
  private final Map<Integer, Open> open = new ConcurrentHashMap<>();

  /** Ports whose failure was logged. Confined to the thread. */
  private final Set<Integer> failed = new HashSet<>();

  private volatile long appliedVersion;

  public NamespacePorts(EtcdGateway gateway, GrpcMetrics metrics, ListenerHost clients) {
    this.gateway = gateway;
    this.metrics = metrics;
    this.clients = clients;
    var unused = thread.scheduleWithFixedDelay(this::apply, 1, 1, TimeUnit.SECONDS);
  }

  /** Requests the namespaces every second, for a process without heartbeats. */
  public void poll() {
    var unused = thread.scheduleWithFixedDelay(this::refresh, 0, 1, TimeUnit.SECONDS);
  }

  /** Requests the namespaces if PD has reported another version. Thread-safe; never blocks. */
  public void onVersion(long version) {
    if (version != appliedVersion) {
      refresh();
    }
  }

  private void refresh() {
    if (refreshing.compareAndSet(false, true)) {
      var unused = gateway
          .client()
          .placement()
          .oracle()
          .current()
          .whenCompleteAsync(
              (state, failure) -> {
                refreshing.set(false);
                apply();
              },
              thread);
    }
  }

  private void apply() {
    try {
      NamespaceTable table = gateway.namespaces();
      gateway.closeDroppedNamespaces();
      open.forEach((port, served) -> {
        if (!table.ports().contains(port) && open.remove(port, served)) {
          served.close();
        }
      });
      failed.retainAll(table.ports());
      table.ports().stream()
          .filter(
              port -> !open.containsKey(port) && (!failed.contains(port) || clients.isFree(port)))
          .forEach(this::listen);
      appliedVersion = table.version();
    } catch (RuntimeException e) {
      // Catch all exceptions: one failed update must not stop the later ones.
      failures.failed(e);
    }
  }

  private void listen(int port) {
    LateHttp http = new LateHttp();
    try {
      Open served = new Open(clients.bindBeside(port, http), gateway.openPort(port));
      open.put(port, served);
      served.services().services().stream().map(metrics::observe).forEach(served.listener()::serve);
      http.serve(served.services()::http);
      LOG.info("port of a namespace opened: port={}", port);
    } catch (StoreStartException e) {
      if (failed.add(port)) {
        LOG.warn(
            "port of a namespace is not available, retrying: port={} cause={}",
            port,
            e.getMessage());
      }
    }
  }

  @Override
  public void close() {
    if (!Termination.interrupt(thread, CLOSE_TIMEOUT)) {
      LOG.warn(
          "ports of namespaces are still being updated: elapsed_s={}", CLOSE_TIMEOUT.toSeconds());
    }
    open.values().forEach(Open::close);
    open.clear();
  }
}
