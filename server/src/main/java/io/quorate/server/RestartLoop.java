package io.quorate.server;

import io.quorate.client.transport.IoThreads;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.proto.ServerDescription;
import io.quorate.proto.ServerTable;
import io.quorate.server.RestartRule.Step;
import io.quorate.store.StoreStartException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies {@link RestartRule} from the start of a server until PD's leader has admitted it. Owned
 * by the thread that starts the server; has a thread of its own after {@link #watch}.
 */
final class RestartLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RestartLoop.class);
  private static final Duration PAUSE = Duration.ofMillis(500);

  /** Servers that start within this time of each other compare their volumes before any vote. */
  private static final Duration START_WINDOW = Duration.ofSeconds(5);

  private static final int ROUNDS_PER_LOG = 10;
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private final DiscoveryService own;
  private final RestoredVolume volume;
  private final ClusterSettings settings;
  private final Map<Long, String> group;
  private final Set<String> contacts;
  private final IoThreads loop = new IoThreads(1, "discovery");
  private final ServerQueries queries;
  private final TaskScheduler thread = new TaskScheduler("server-restart");

  /** @param own must already be served on the peer port */
  RestartLoop(
      ServerConfig config, ServerIdentity identity, DiscoveryService own, RestoredVolume volume) {
    this.volume = volume;
    this.settings = config.cluster();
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
        .forEach(url -> contacts.add(address(url)));
    contacts.add(settings.self());
    // A single server has no reason to call itself.
    return contacts.size() == 1 ? Set.of() : contacts;
  }

  private static String address(String url) {
    return url.substring(url.indexOf("://") + "://".length());
  }

  /**
   * Returns when the PD member may start.
   *
   * @throws StoreStartException if the server is refused
   */
  void awaitStart() {
    String logged = "";
    long began = System.nanoTime();
    for (int round = 0; !Thread.currentThread().isInterrupted(); round++) {
      Map<String, ServerDescription> found = query();
      RestartRule rule = rule();
      Step step = rule.decide(found);
      if (step instanceof Step.Refuse refuse) {
        throw new StoreStartException(refuse.cause().message());
      } else if (step instanceof Step.Report) {
        volume.publishReport();
      } else if (step instanceof Step.Restore restore) {
        volume.adopt(restore.plan());
      } else if (step instanceof Step.SetExcluded set) {
        volume.setExcluded(set.excluded());
      } else if (step instanceof Step.Wait wait) {
        if (round % ROUNDS_PER_LOG == 0 || !wait.reason().equals(logged)) {
          logged = wait.reason();
          LOG.info("waiting to start: cause={}", logged);
        }
        LockSupport.parkNanos(PAUSE.toNanos());
      } else if (System.nanoTime() - began < START_WINDOW.toNanos()
          && rule.mayMissNewerVolume(found)) {
        LockSupport.parkNanos(PAUSE.toNanos());
      } else {
        volume.withdrawReport();
        return;
      }
    }
    throw new StoreStartException("interrupted while waiting for the cluster");
  }

  /**
   * Repeats the check until it is closed, since other servers may start later.
   *
   * @param onRefusal receives the reason if the server must stop after all
   * @param onRestore must stop the PD member, and begin the start again
   */
  void watch(Consumer<String> onRefusal, Runnable onRestore) {
    thread
        .task("check of the server's directory", () -> {
          Map<String, ServerDescription> found = query();
          RestartRule rule = rule();
          if (rule.restore(found).isPresent()) {
            onRestore.run();
          } else {
            rule.refusal(found).ifPresent(cause -> onRefusal.accept(cause.message()));
          }
        })
        .every(PAUSE);
  }

  private RestartRule rule() {
    return new RestartRule(own.description(), group);
  }

  private Map<String, ServerDescription> query() {
    volume.refresh();
    Map<String, ServerDescription> found = queries.responses(queries.describe(contacts));
    Set<String> queried = new TreeSet<>(contacts);
    queried.add(settings.self());
    while (found.values().stream().noneMatch(RestoreRule::isLive)) {
      // A restore needs the servers without a PD, too, and those that this copy does not know yet.
      Set<String> further =
          new TreeSet<>(volume.state().hasConsent() ? settings.contacts() : List.of());
      Stream.concat(Stream.of(own.description()), found.values().stream())
          .flatMap(RestoreRule::membersKnownTo)
          .flatMap(server -> server.getPeerUrlsList().stream())
          .forEach(url -> further.add(address(url)));
      further.removeAll(queried);
      if (further.isEmpty()) {
        break;
      }
      queried.addAll(further);
      found.putAll(queries.responses(queries.describe(further)));
    }
    return found;
  }

  @Override
  public void close() {
    thread.interrupt(STOP_TIMEOUT);
    queries.close();
    loop.close();
  }
}
