package io.quorate.datamove.mirror;

import io.quorate.client.Compare;
import io.quorate.client.PutOptions;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The leases in the target to which a mirror attaches the keys that have a lease in the source.
 * They do not expire, since only the source decides when a key ends. Each stands for one time to
 * live, which its keys get at the promotion. Blocks. Not thread-safe.
 */
final class StandbyLeases {
  private static final long HELD_SECONDS = Duration.ofDays(100 * 365).toSeconds();

  private final TargetCluster cluster;
  private final Bytes key;

  /** Ids by time to live in seconds. */
  private final SortedMap<Long, Long> ids = new TreeMap<>();

  /** Reads the list, which is a stored format: {@code SECONDS=ID}, separated by spaces. */
  StandbyLeases(TargetCluster cluster, OwnKeys own) {
    this.cluster = cluster;
    this.key = own.leases();
    cluster.read(key).stream()
        .flatMap(kv -> Stream.of(kv.value().toUtf8().split(" ", -1)))
        .map(entry -> entry.split("=", 2))
        .forEach(entry -> ids.put(Long.parseLong(entry[0]), Long.parseLong(entry[1])));
    ids.values().removeIf(id -> !cluster.hasLease(id));
  }

  /** Rounds a time to live up by less than an eighth, which limits the leases to about 250. */
  static long rounded(long seconds) {
    long step = Math.max(1, Long.highestOneBit(seconds) >> 3);
    return Math.min(HELD_SECONDS, (seconds + step - 1) / step * step);
  }

  /**
   * Grants the leases that are missing. Returns the write of the new list, which must precede their
   * use.
   */
  Optional<TargetWrite> grant(Collection<Long> seconds) {
    int before = ids.size();
    seconds.forEach(
        one -> ids.computeIfAbsent(rounded(one), missing -> cluster.grant(HELD_SECONDS)));
    return ids.size() == before
        ? Optional.empty()
        : Optional.of(TargetWrite.put(
            key,
            Bytes.utf8(ids.entrySet().stream()
                .map(one -> one.getKey() + "=" + one.getValue())
                .collect(Collectors.joining(" ")))));
  }

  long idFor(long seconds) {
    return Objects.requireNonNull(ids.get(rounded(seconds)));
  }

  boolean contains(long lease) {
    return ids.containsValue(lease);
  }

  /**
   * Moves the keys to leases that expire. A key that a client has written since stays as it is.
   * Safe to repeat.
   */
  void release(KeyRange destination) {
    if (ids.isEmpty()) {
      return;
    }
    Map<Long, Long> secondsById = new HashMap<>();
    ids.forEach((seconds, id) -> secondsById.put(id, seconds));
    Map<Long, List<Bytes>> pending = new HashMap<>();
    int perTransaction = Math.min(100, cluster.limits().txnOperations());
    cluster.keys(destination).filter(kv -> secondsById.containsKey(kv.lease())).forEach(kv -> {
      List<Bytes> keys = pending.computeIfAbsent(kv.lease(), id -> new ArrayList<>());
      keys.add(kv.key());
      if (keys.size() == perTransaction) {
        move(keys, kv.lease(), Objects.requireNonNull(secondsById.get(kv.lease())));
        keys.clear();
      }
    });
    ids.forEach((seconds, id) -> move(pending.getOrDefault(id, List.of()), id, seconds));
    ids.values().forEach(cluster::revoke);
  }

  /**
   * Each transaction has a new lease, so that its keys get their whole time however long the
   * promotion takes.
   */
  private void move(List<Bytes> keys, long from, long seconds) {
    List<TargetWrite> all =
        keys.stream().map(key -> TargetWrite.put(key, Bytes.EMPTY)).toList();
    for (List<TargetWrite> chunk : TargetWrite.divide(all, cluster.limits())) {
      PutOptions options = PutOptions.DEFAULT.ignoringValue().withLease(cluster.grant(seconds));
      boolean moved = cluster
          .commit(
              chunk.stream()
                  .map(one -> Compare.lease(one.key(), Compare.Relation.EQUAL, from))
                  .toList(),
              chunk.stream()
                  .map(one -> new TargetWrite(one.key(), one.value(), options))
                  .toList())
          .join()
          .isPresent();
      if (!moved && chunk.size() > 1) {
        chunk.forEach(one -> move(List.of(one.key()), from, seconds));
      }
    }
  }
}
