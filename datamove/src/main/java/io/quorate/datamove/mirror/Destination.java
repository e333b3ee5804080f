package io.quorate.datamove.mirror;

import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.PutOptions;
import io.quorate.client.RangeOptions;
import io.quorate.client.backup.BackupException;
import io.quorate.client.changes.ChangeSinkException;
import io.quorate.datamove.mirror.MirrorTarget.Value;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

/**
 * The keys of the target that belong to a mirror while it has its lock. A watch finds the writes of
 * other clients there. It may lag, so each transaction also requires that its keys have no revision
 * that the watch has not shown yet, unless this mirror has written it. Blocks. Not thread-safe.
 */
final class Destination implements AutoCloseable {
  private static final int TRANSACTIONS_AT_ONCE = 8;
  private static final Duration POLL = Duration.ofMillis(200);
  private static final Duration CATCH_UP_MAX = Duration.ofMinutes(1);

  /** Time without a change after which a watch that reports no progress counts as current. */
  private static final Duration QUIET = Duration.ofSeconds(1);

  private final TargetCluster cluster;
  private final OwnKeys keys;
  private final KeyRange range;
  private final Compare lock;
  private final StandbyLeases leases;
  private final OwnWrites own;
  private TargetCluster.Changes changes;

  Destination(TargetCluster cluster, OwnKeys keys, KeyRange range, Compare lock) {
    this.cluster = cluster;
    this.keys = keys;
    this.range = range;
    this.lock = lock;
    this.leases = new StandbyLeases(cluster, keys);
    List<KeyValue> markers = cluster.read(keys.checkpoint()).isEmpty()
        ? List.of()
        : cluster
            .range(
                KeyRange.of(keys.marker(0), keys.marker(TRANSACTIONS_AT_ONCE)),
                RangeOptions.DEFAULT)
            .kvs();
    // A new mirror has no markers, nor has one of release 0.9 or earlier.
    this.own = markers.isEmpty() ? new OwnWrites(cluster.revision()) : OwnWrites.of(markers);
    this.changes = cluster.watch(range, own.verified());
  }

  /** Throws {@link ChangeSinkException} if another client has written up to now. */
  void catchUp() throws IOException, InterruptedException {
    long now = cluster.revision();
    try {
      if (!awaitChanges(now)) {
        scan(now);
      }
    } catch (TargetCluster.CompactedException e) {
      scan(now);
      changes.close();
      changes = cluster.watch(range, now);
    }
    own.onCaughtUp();
  }

  /** Returns false if the cluster cannot say that no further change precedes the revision. */
  private boolean awaitChanges(long revision) throws IOException, InterruptedException {
    long progressNanos = System.nanoTime();
    while (own.verified() < revision) {
      boolean reports = changes.requestProgress();
      if (checkNext(POLL)) {
        progressNanos = System.nanoTime();
      } else if (System.nanoTime() - progressNanos > (reports ? CATCH_UP_MAX : QUIET).toNanos()) {
        if (reports) {
          throw new IOException("the watch of the target reports no progress");
        }
        return false;
      }
    }
    return true;
  }

  /** Finds the puts of other clients without the history. Their deletions have left no trace. */
  private void scan(long now) {
    cluster.keys(range).forEach(this::check);
    own.verify(now);
  }

  private boolean checkNext(Duration wait) throws InterruptedException {
    long before = own.verified();
    changes.poll(wait, this::check).ifPresent(own::verify);
    return own.verified() > before;
  }

  private void check(KeyValue kv) {
    if (own.isForeign(kv) && !(kv.version() == 0 && mayHaveExpired(kv))) {
      cluster.read(keys.checkpoint()).map(KeyValue::value).ifPresent(keys::requireNotPromoted);
      throw new ChangeSinkException("another client has written key " + kv.key()
          + " in the target, at revision " + kv.modRevision()
          + ", so mirror " + keys.name()
          + " stops. If clients have moved there, run 'quorate mirror --promote'."
          + " To start again, delete the copy and the keys with the prefix " + keys.prefix()
          + " there");
    }
  }

  /**
   * The target itself deletes keys with a time to live, and those whose lease is older than the
   * mirror.
   */
  private boolean mayHaveExpired(KeyValue deleted) {
    return cluster
        .range(
            KeyRange.single(deleted.key()),
            RangeOptions.DEFAULT.withKeysOnly().at(deleted.modRevision() - 1))
        .kvs()
        .stream()
        .anyMatch(kv -> kv.ttlMillis() != 0 || (kv.lease() != 0 && !leases.contains(kv.lease())));
  }

  /** See {@link MirrorTarget#write(Map, Map)}. */
  void write(Map<Bytes, Optional<Value>> values, Map<Bytes, Long> leaseSeconds)
      throws IOException, InterruptedException {
    Map<Bytes, Long> seconds = new HashMap<>(leaseSeconds);
    if (!cluster.hasKeyTtl()) {
      values.forEach((key, value) -> value
          .map(Value::ttlMillis)
          .filter(millis -> millis > 0)
          .ifPresent(millis -> seconds.put(key, (millis + 999) / 1_000)));
    }
    write(leases.grant(seconds.values()).stream().toList());
    write(values.entrySet().stream()
        .map(one -> toWrite(one.getKey(), one.getValue(), seconds))
        .toList());
  }

  private TargetWrite toWrite(Bytes key, Optional<Value> value, Map<Bytes, Long> leaseSeconds) {
    Long seconds = leaseSeconds.get(key);
    long ttlMillis = value.map(Value::ttlMillis).orElse(0L);
    return new TargetWrite(
        key,
        value.map(Value::bytes),
        seconds != null
            ? PutOptions.DEFAULT.withLease(leases.idFor(seconds))
            : ttlMillis > 0
                ? PutOptions.DEFAULT.withTtl(Duration.ofMillis(ttlMillis))
                : PutOptions.DEFAULT);
  }

  private void write(List<TargetWrite> writes) throws IOException, InterruptedException {
    List<List<TargetWrite>> chunks = TargetWrite.divide(writes, cluster.limits());
    for (int first = 0; first < chunks.size(); first += TRANSACTIONS_AT_ONCE) {
      checkArrived();
      List<List<TargetWrite>> round =
          chunks.subList(first, Math.min(chunks.size(), first + TRANSACTIONS_AT_ONCE));
      List<CompletableFuture<OptionalLong>> commits = IntStream.range(0, round.size())
          .mapToObj(slot -> commit(slot, round.get(slot)))
          .toList();
      List<TargetWrite> large = new ArrayList<>();
      for (int slot = 0; slot < round.size(); slot++) {
        List<TargetWrite> chunk = round.get(slot);
        try {
          own.add(
              requireApplied(commits.get(slot).join()),
              chunk.stream().map(TargetWrite::key).toList());
        } catch (CompletionException e) {
          if (!cluster.isTooLarge(e) || chunk.size() > 1) {
            throw e;
          }
          large.add(chunk.get(0));
        }
      }
      for (TargetWrite write : large) {
        writeAlone(write);
      }
    }
  }

  private void checkArrived() throws IOException, InterruptedException {
    try {
      // Bounded, since a mirror into other keys of the range may never pause.
      int updates = 0;
      while (updates < 100 && checkNext(Duration.ZERO)) {
        updates++;
      }
    } catch (TargetCluster.CompactedException e) {
      throw new IOException("the target was compacted beyond the mirror's watch", e);
    }
    if (own.isFull()) {
      catchUp();
    }
  }

  private CompletableFuture<OptionalLong> commit(int slot, List<TargetWrite> chunk) {
    List<Compare> conditions = new ArrayList<>(List.of(lock));
    chunk.stream()
        .map(TargetWrite::key)
        .filter(key -> !OwnKeys.isInternal(key))
        .forEach(key ->
            conditions.add(Compare.modRevision(key, Compare.Relation.LESS, own.limit(key) + 1)));
    List<TargetWrite> writes = new ArrayList<>(chunk);
    writes.add(TargetWrite.put(keys.marker(slot), own.marker(Optional.empty())));
    return cluster.commit(conditions, writes);
  }

  /** Writes a key that leaves no room for conditions, between two checks. */
  private void writeAlone(TargetWrite write) throws IOException {
    cluster.read(write.key()).ifPresent(this::check);
    requireApplied(mark(Optional.of(write.key())));
    own.add(cluster.writeAlone(write), List.of(write.key()));
    if (mark(Optional.empty()).isEmpty()) {
      throw new BackupException(
          "the mirror lost its lock while it wrote the large value of key " + write.key()
              + ", and may have overwritten a later one: write this key again in the source, and start the mirror again");
    }
  }

  private OptionalLong mark(Optional<Bytes> writtenAlone) {
    return cluster
        .commit(List.of(lock), List.of(TargetWrite.put(keys.marker(0), own.marker(writtenAlone))))
        .join();
  }

  /** The next attempt finds out which condition has failed. */
  private static long requireApplied(OptionalLong revision) throws IOException {
    return revision.orElseThrow(() -> new IOException(
        "the mirror lost its lock in the target, or another client has written there"));
  }

  @Override
  public void close() {
    changes.close();
  }
}
