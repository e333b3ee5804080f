package io.quorate.store.listen;

import io.quorate.concurrent.Futures;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.gateway.EtcdGateway;
import io.quorate.gateway.http.LateHttp;
import io.quorate.namespace.NamespaceTable;
import io.quorate.store.StoreStartException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a process listening on the ports of the namespaces, and frees what its gateway holds for
 * dropped ones. Of several processes with the same address, the first one gets a port, and another
 * one takes over when that stops. Has its own thread.
 */
public final class NamespacePorts implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NamespacePorts.class);
  private static final Duration PERIOD = Duration.ofSeconds(1);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

  private record Open(int namespace, ListenerHost listener, EtcdGateway.Port services) {
    void close() {
      listener.close();
      services.close();
    }
  }

  private final EtcdGateway gateway;
  private final ListenerHost clients;
  private final GrpcMetrics metrics;
  private final TaskScheduler thread = new TaskScheduler("namespace-ports");
  private final TaskScheduler.Task update;
  private final AtomicBoolean refreshing = new AtomicBoolean();
  private final Map<Integer, Open> open = new ConcurrentHashMap<>();

  /** Ports whose failure was logged. Confined to the thread. */
  private final Set<Integer> failed = new HashSet<>();

  private volatile long appliedVersion;

  public NamespacePorts(EtcdGateway gateway, GrpcMetrics metrics, ListenerHost clients) {
    this.gateway = gateway;
    this.metrics = metrics;
    this.clients = clients;
    gateway.listensOn(clients.port());
    this.update = thread.task("update of the ports of namespaces", this::apply);
    update.every(PERIOD);
  }

  /**
   * Requests the namespaces every second and reports the client port, for a process without
   * heartbeats.
   */
  public void poll() {
    gateway.client().placement().oracle().reportGatewayPort(clients.port());
    thread.task("request for the namespaces", this::refresh).every(PERIOD).wake();
  }

  /** Requests the namespaces if PD has reported another version. Thread-safe; never blocks. */
  public void onVersion(long version) {
    if (version != appliedVersion) {
      refresh();
    }
  }

  private void refresh() {
    if (refreshing.compareAndSet(false, true)) {
      Futures.onComplete(gateway.client().placement().oracle().current(), (state, failure) -> {
        refreshing.set(false);
        update.wake();
      });
    }
  }

  private void apply() {
    NamespaceTable table = gateway.namespaces();
    gateway.closeDroppedNamespaces();
    open.forEach((port, served) -> {
      // The connections of one namespace must not reach the next one on its port.
      boolean kept =
          table.onPort(port).filter(info -> info.getId() == served.namespace()).isPresent();
      if (!kept && open.remove(port, served)) {
        served.close();
      }
    });
    failed.retainAll(table.ports());
    table.ports().stream()
        .filter(port -> !open.containsKey(port) && (!failed.contains(port) || clients.isFree(port)))
        .forEach(port -> listen(port, table.onPort(port).orElseThrow().getId()));
    appliedVersion = table.version();
  }

  private void listen(int port, int namespace) {
    NamespaceMetrics own = new NamespaceMetrics(() -> gateway.status(namespace));
    LateHttp http = new LateHttp();
    try {
      Open served = new Open(
          namespace,
          clients.bindBeside(port, http),
          gateway.openPort(port, namespace, own::scrape));
      open.put(port, served);
      served.services().services().stream()
          .map(own::observe)
          .map(metrics::observe)
          .forEach(served.listener()::serve);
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
    thread.interrupt(CLOSE_TIMEOUT);
    open.values().forEach(Open::close);
    open.clear();
  }
}
