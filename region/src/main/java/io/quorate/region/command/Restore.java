package io.quorate.region.command;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.lease.LeaseChange;
import io.quorate.region.mvcc.KeyVersion;
import io.quorate.region.mvcc.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * Writes versions with their original revisions: keys of a backup, or changes copied from another
 * cluster. Creates no watch events, since the versions belong to the past. The leases of the keys
 * must have been granted before. A retry changes nothing.
 *
 * @param kvs versions; without {@code newestWins} live ones, and each key at most once
 * @param newestWins whether a key may have other versions: each version is written if it is newer
 *     than the key's newest one, and ignored otherwise. Without it, each key must be new or exist
 *     with exactly this version.
 */
/*
 * The outcome does not depend on how much garbage collection has removed on a replica. Tombstones from the GC safe
 * point on exist on all replicas. Older ones count as removed, and restored versions must be above it.
 */
public record Restore(List<KeyVersion> kvs, boolean newestWins) implements Command {
  /** Maximum number of versions in one command. */
  public static final int MAX_KEYS = 10_000;

  public Restore {
    kvs = List.copyOf(kvs);
  }

  /** Creates the command that restores new keys. */
  public Restore(List<KeyVersion> kvs) {
    this(kvs, false);
  }

  @Override
  public Optional<Refusal> malformed() {
    if (kvs.size() > MAX_KEYS) {
      return invalid("one request may restore at most " + MAX_KEYS + " keys");
    }
    Set<Bytes> keys = new HashSet<>();
    for (KeyVersion kv : kvs) {
      Version version = kv.version();
      boolean repeated = !keys.add(kv.key()) && !newestWins;
      if (kv.key().isEmpty() || repeated || !(isPut(version) || isDeletion(version))) {
        return invalid("key " + kv.key() + " cannot be restored as " + version);
      }
    }
    return Optional.empty();
  }

  private static boolean isPut(Version version) {
    return version.version() >= 1
        && Validation.checkTtl(version.ttlMillis(), version.lease() != 0).isEmpty()
        && version.createRevision() >= 1
        && version.modRevision() >= version.createRevision();
  }

  private boolean isDeletion(Version version) {
    return newestWins
        && version.modRevision() >= 1
        && version.equals(Version.tombstone(version.modRevision(), version.sub()));
  }

  @Override
  public int weight() {
    return 48
        + kvs.stream()
            .mapToInt(kv -> 32 + kv.key().length() + kv.version().value().length())
            .sum();
  }

  @Override
  public boolean addsData() {
    return true;
  }

  @Override
  public void addLeased(ObjLongConsumer<Bytes> to) {
    for (KeyVersion kv : kvs) {
      if (kv.version().lease() != 0) {
        to.accept(kv.key(), kv.version().lease());
      }
    }
  }

  @Override
  public boolean within(KeyRange range) {
    return kvs.stream().allMatch(kv -> range.contains(kv.key()));
  }

  @Override
  public void addTouched(Consumer<KeyRange> to) {
    kvs.forEach(kv -> to.accept(KeyRange.single(kv.key())));
  }

  @Override
  public void addWritten(Consumer<KeyRange> to) {
    addTouched(to);
  }

  @Override
  public ApplyResult apply(RegionView view, ApplyPosition applyPosition) {
    Optional<Refusal> refusal = check(view, applyPosition);
    if (refusal.isPresent()) {
      return ApplyResult.refused(refusal.get());
    }
    List<Mutation> mutations = new ArrayList<>(kvs.size());
    List<LeaseChange> leases = new ArrayList<>(0);
    Map<Bytes, Version> written = new HashMap<>();
    for (KeyVersion kv : kvs) {
      Version here = written.getOrDefault(kv.key(), replicatedHead(view, kv.key()));
      boolean wanted =
          newestWins ? kv.version().modRevision() > here.modRevision() : !here.isLive();
      if (wanted) {
        mutations.add(new Mutation(kv.key(), kv.version()));
        LeaseChange.addMoves(kv.key(), here, kv.version(), applyPosition.revision(), leases);
        written.put(kv.key(), kv.version());
      }
    }
    return new ApplyResult(
        mutations, leases, new Outcome.Done(applyPosition.revision(), Result.Restored.DONE));
  }

  @Override
  public Optional<Refusal> check(RegionView before, ApplyPosition applyPosition) {
    for (KeyVersion kv : kvs) {
      Version here = replicatedHead(before, kv.key());
      Version incoming = kv.version();
      boolean known = newestWins
          ? here.modRevision() >= incoming.modRevision()
          : here.isLive()
              && here.modRevision() == incoming.modRevision()
              && here.createRevision() == incoming.createRevision()
              && here.version() == incoming.version();
      if (known) {
        continue;
      }
      if (incoming.modRevision() >= applyPosition.revision()
          || incoming.modRevision() <= before.gcSafePoint()) {
        return invalid("key " + kv.key() + " has revision " + incoming.modRevision()
            + ", which must be above the GC safe point (" + before.gcSafePoint()
            + ") and at most the newest revision (" + applyPosition.revision() + ")");
      }
      if (!newestWins && (here.isLive() || here.modRevision() >= incoming.modRevision())) {
        return invalid("key " + kv.key() + " already exists in this cluster at revision "
            + here.modRevision() + ": restore into a new cluster");
      }
      if (incoming.lease() != 0 && !before.leases().admits(incoming.lease(), kv.key())) {
        return Optional.of(Refusal.LEASE_NOT_FOUND);
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the key's newest version, unless it is a tombstone that some replica may have removed.
   */
  private static Version replicatedHead(RegionView view, Bytes key) {
    Version head = view.head(key);
    return head.modRevision() < view.gcSafePoint() ? head.orAbsent() : head;
  }

  private static Optional<Refusal> invalid(String reason) {
    return Optional.of(Refusal.invalid("quorate: " + reason));
  }

  @Override
  public Result run(CommandExecution commandExecution) {
    throw new IllegalStateException("restore commands are not allowed inside a transaction");
  }
}
