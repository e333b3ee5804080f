package io.quorate.server;

import io.quorate.client.transport.IoThreads;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.proto.ServerDescription;
import io.quorate.proto.ServerTable;
import io.quorate.server.RestartRule.Step;
import io.quorate.store.StoreStartException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies {@link RestartRule} from the start of a server until PD's leader has admitted it. Owned
 * by the thread that starts the server; has a thread of its own after {@link #awaitStart}.
 */
final class RestartLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RestartLoop.class);
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final int ROUNDS_PER_LOG = 10;
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private final DiscoveryService own;
  private final Map<Long, String> group;
  private final Set<String> contacts;
  private final IoThreads loop = new IoThreads(1, "discovery");
  private final ServerQueries queries;
  private final TaskScheduler thread = new TaskScheduler("server-restart");

  /** @param own must already be served on the peer port */
  RestartLoop(ServerConfig config, ServerIdentity identity, DiscoveryService own) {
    this.own = own;
    this.group = identity.members();
    this.queries = new ServerQueries(config, loop);
    this.contacts = contacts(config.cluster(), identity, own.description().getTable());
  }

  /**
   * Returns the addresses of the PD group, and those at which the original of a copy may run: the
   * recorded one, and the advertised one.
   */
  static Set<String> contacts(
      ClusterSettings settings, ServerIdentity identity, ServerTable table) {
    Set<String> contacts = new TreeSet<>(identity.members().values());
    table.getServersList().stream()
        .filter(server -> server.getIncarnation() == identity.incarnation())
        .flatMap(server -> server.getPeerUrlsList().stream())
        .forEach(url -> contacts.add(url.substring(url.indexOf("://") + "://".length())));
    contacts.add(settings.self());
    // A single server has no reason to call itself.
    return contacts.size() == 1 ? Set.of() : contacts;
  }

  /**
   * Returns when the PD member may start, and goes on watching.
   *
   * @param onRefusal receives the reason if the server must stop after all
   * @throws StoreStartException if the server is refused
   */
  void awaitStart(Consumer<String> onRefusal) {
    for (int round = 0; !Thread.currentThread().isInterrupted(); round++) {
      Step step = rule().decide(query());
      if (step instanceof Step.Refuse refuse) {
        throw new StoreStartException(refuse.cause().message());
      }
      if (!(step instanceof Step.Wait wait)) {
        thread
            .task(
                "check of the server's directory",
                () -> rule().refusal(query()).ifPresent(cause -> onRefusal.accept(cause.message())))
            .every(PAUSE);
        return;
      }
      if (round % ROUNDS_PER_LOG == 0) {
        LOG.info("waiting to start: cause={}", wait.reason());
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
    throw new StoreStartException("interrupted while waiting for the cluster");
  }

  private RestartRule rule() {
    return new RestartRule(own.description(), group);
  }

  private Map<String, ServerDescription> query() {
    return queries.responses(queries.describe(contacts));
  }

  @Override
  public void close() {
    thread.interrupt(STOP_TIMEOUT);
    queries.close();
    loop.close();
  }
}
