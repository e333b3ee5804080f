package io.quorate.server;

import io.quorate.client.transport.IoThreads;
import io.quorate.model.PlacementTraffic;
import io.quorate.proto.MembersResponse;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a drained server running after its restart while the PD group still has its vote. Its
 * retired store cannot start. Not thread-safe.
 */
final class RetiredVoter {
  private static final Logger LOG = LoggerFactory.getLogger(RetiredVoter.class);
  private static final Duration PAUSE = Duration.ofSeconds(2);
  private static final int ROUNDS_PER_LOG = 30;

  private final long id;
  private final Set<String> contacts;

  /** @param group the peer addresses of the members, with that of this server */
  RetiredVoter(long id, Map<Long, String> group) {
    this.id = id;
    contacts = new TreeSet<>(group.values());
  }

  /**
   * Blocks until the group no longer has the member. Returns false if the server has failed before.
   */
  boolean awaitRemoval(ServerConfig config, Future<?> failure) {
    try (IoThreads loop = new IoThreads(1, "discovery");
        ServerQueries queries = new ServerQueries(config, loop)) {
      for (int round = 0; !failure.isDone() && !Thread.currentThread().isInterrupted(); round++) {
        if (pollRemoval(
            addresses -> queries.responses(queries.members(addresses)).values())) {
          return true;
        }
        if (round % ROUNDS_PER_LOG == 0) {
          LOG.warn(
              "the store is retired, and only the PD runs until another server takes its vote: pd={}",
              id);
        }
        LockSupport.parkNanos(PAUSE.toNanos());
      }
      return false;
    }
  }

  /** Queries the known members once, and returns whether a group with a leader lacks this one. */
  boolean pollRemoval(Function<Set<String>, Collection<MembersResponse>> query) {
    Collection<MembersResponse> responses = query.apply(Set.copyOf(contacts));
    // A removed member knows no leader, and may be the only one that can name its successor.
    responses.stream()
        .flatMap(response -> response.getMembersList().stream())
        .map(PlacementTraffic::peerAddress)
        .forEach(contacts::add);
    return responses.stream()
        .filter(response -> response.getLeaderId() != 0)
        .max(Comparator.comparingLong(MembersResponse::getTerm))
        .filter(led -> led.getMembersList().stream().noneMatch(pd -> pd.getMemberId() == id))
        .isPresent();
  }
}
