package io.quorate.region.command;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.lease.LeaseChange;
import io.quorate.region.mvcc.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * Takes restored versions back, as if they had never been written. A tombstone would keep another
 * restore from writing the key at an earlier revision. Creates no watch events. A retry changes
 * nothing.
 *
 * @param entries in ascending key order
 */
/*
 * A version is erased only if it is above the GC safe point and has replaced no live one. Then no
 * replica collects it or anything because of it, and its entry in the change index may stay.
 */
public record Erase(List<Entry> entries) implements Command {
  /** The version of a key at a revision. It is skipped unless it is the key's live one. */
  public record Entry(Bytes key, long modRevision) {}

  public Erase {
    entries = List.copyOf(entries);
  }

  @Override
  public Optional<Refusal> malformed() {
    if (entries.size() > Restore.MAX_KEYS) {
      return invalid("one request may erase at most " + Restore.MAX_KEYS + " keys");
    }
    Bytes previous = Bytes.EMPTY;
    for (Entry entry : entries) {
      if (entry.key().compareTo(previous) <= 0) {
        return invalid("the keys to erase must ascend, and must not be empty");
      }
      previous = entry.key();
    }
    return Optional.empty();
  }

  @Override
  public int weight() {
    return 48 + entries.stream().mapToInt(entry -> 16 + entry.key().length()).sum();
  }

  @Override
  public boolean addsData() {
    return false;
  }

  @Override
  public void addLeased(ObjLongConsumer<Bytes> to) {}

  @Override
  public boolean within(KeyRange range) {
    return entries.stream().allMatch(entry -> range.contains(entry.key()));
  }

  @Override
  public void addTouched(Consumer<KeyRange> to) {
    entries.forEach(entry -> to.accept(KeyRange.single(entry.key())));
  }

  @Override
  public void addWritten(Consumer<KeyRange> to) {
    addTouched(to);
  }

  /** Returns the keys whose versions the command erases in a state. */
  public List<Bytes> erased(RegionView before) {
    return entries.stream()
        .filter(entry -> {
          Version head = before.head(entry.key());
          return head.isLive() && head.modRevision() == entry.modRevision();
        })
        .map(Entry::key)
        .toList();
  }

  @Override
  public Optional<Refusal> check(RegionView before, ApplyPosition applyPosition) {
    for (Bytes key : erased(before)) {
      long revision = before.head(key).modRevision();
      if (revision <= before.gcSafePoint() || before.at(key, revision - 1).isLive()) {
        return invalid("key " + key
            + " has a history in this cluster, and cannot be discarded: restore into a new one");
      }
    }
    return Optional.empty();
  }

  /** The result lists no versions. The storage removes those of {@link #erased}. */
  @Override
  public ApplyResult apply(RegionView view, ApplyPosition applyPosition) {
    Optional<Refusal> refusal = check(view, applyPosition);
    if (refusal.isPresent()) {
      return ApplyResult.refused(refusal.get());
    }
    List<LeaseChange> leases = new ArrayList<>(0);
    erased(view).forEach(key -> LeaseChange.addMoves(key, view.head(key), Version.NONE, leases));
    return new ApplyResult(
        List.of(), leases, new Outcome.Done(applyPosition.revision(), Result.Restored.DONE));
  }

  private static Optional<Refusal> invalid(String reason) {
    return Optional.of(Refusal.invalid("quorate: " + reason));
  }

  @Override
  public Result run(CommandExecution commandExecution) {
    throw new IllegalStateException("erasures are not allowed inside a transaction");
  }
}
