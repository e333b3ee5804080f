package io.quorate.server;

import io.quorate.client.transport.IoThreads;
import io.quorate.model.PlacementTraffic;
import io.quorate.proto.MembersResponse;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a drained server running after its restart while the PD group still has its vote. Its
 * retired store cannot start. Stateless.
 */
final class RetiredVoter {
  private static final Logger LOG = LoggerFactory.getLogger(RetiredVoter.class);
  private static final Duration PAUSE = Duration.ofSeconds(2);
  private static final int ROUNDS_PER_LOG = 30;

  private RetiredVoter() {}

  /**
   * Blocks until the group no longer has the member, or the server has failed.
   *
   * @param group the peer addresses of the members, with that of this server
   */
  static void awaitRemoval(
      ServerConfig config, Map<Long, String> group, long id, Future<?> failure) {
    Set<String> contacts = new TreeSet<>(group.values());
    try (IoThreads loop = new IoThreads(1, "discovery");
        ServerQueries queries = new ServerQueries(config, loop)) {
      for (int round = 0; !failure.isDone() && !Thread.currentThread().isInterrupted(); round++) {
        Optional<MembersResponse> led =
            queries.responses(queries.members(contacts)).values().stream()
                .filter(response -> response.getLeaderId() != 0)
                .max(Comparator.comparingLong(MembersResponse::getTerm));
        if (led.isPresent()) {
          if (led.get().getMembersList().stream().noneMatch(pd -> pd.getMemberId() == id)) {
            return;
          }
          led.get().getMembersList().forEach(pd -> contacts.add(PlacementTraffic.peerAddress(pd)));
        }
        if (round % ROUNDS_PER_LOG == 0) {
          LOG.warn(
              "the store is retired, and only the PD runs until another server takes its vote: pd={}",
              id);
        }
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }
  }
}
