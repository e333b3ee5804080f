package io.quorate.region.command;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.TxnValidation;
import io.quorate.region.mvcc.KeyVersion;
import io.quorate.region.mvcc.Version;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * Writes one key.
 *
 * @param key not empty
 * @param value empty with {@code ignoreValue}
 * @param lease lease to attach; 0 detaches the current one
 * @param previous whether to return the previous version
 * @param ignoreValue keep the value; the key must exist
 * @param ignoreLease keep the lease or the time to live; the key must exist
 * @param ttlMillis time to live; 0 removes the current one
 * @param keepDeadline a key that exists keeps its lease, or its time to live and deadline;
 *     {@code ttlMillis} is for a new key
 */
public record Put(
    Bytes key,
    Bytes value,
    long lease,
    boolean previous,
    boolean ignoreValue,
    boolean ignoreLease,
    long ttlMillis,
    boolean keepDeadline)
    implements Command {
  /** Creates a put that starts the time to live again. */
  public Put(
      Bytes key,
      Bytes value,
      long lease,
      boolean previous,
      boolean ignoreValue,
      boolean ignoreLease,
      long ttlMillis) {
    this(key, value, lease, previous, ignoreValue, ignoreLease, ttlMillis, false);
  }

  /** Creates a put without a time to live. */
  public Put(
      Bytes key,
      Bytes value,
      long lease,
      boolean previous,
      boolean ignoreValue,
      boolean ignoreLease) {
    this(key, value, lease, previous, ignoreValue, ignoreLease, 0);
  }

  public static Put of(Bytes key, Bytes value) {
    return new Put(key, value, 0, false, false, false);
  }

  @Override
  public int weight() {
    return 48 + key.length() + value.length();
  }

  @Override
  public boolean addsData() {
    return true;
  }

  @Override
  public Optional<Refusal> malformed() {
    if (key.isEmpty()) {
      return Optional.of(Refusal.KEY_NOT_PROVIDED);
    }
    if (ignoreValue && !value.isEmpty()) {
      return Optional.of(Refusal.VALUE_PROVIDED);
    }
    if (keepDeadline && (ignoreLease || lease != 0)) {
      return Optional.of(Refusal.invalid(TxnValidation.DEADLINE_WITH_LEASE));
    }
    return ignoreLease && lease != 0
        ? Optional.of(Refusal.LEASE_PROVIDED)
        : Validation.checkTtl(ttlMillis, ignoreLease || lease != 0);
  }

  @Override
  public void addLeased(ObjLongConsumer<Bytes> to) {
    if (lease != 0) {
      to.accept(key, lease);
    }
  }

  @Override
  public boolean within(KeyRange range) {
    return range.contains(key);
  }

  @Override
  public void addTouched(Consumer<KeyRange> to) {
    to.accept(KeyRange.single(key));
  }

  @Override
  public void addWritten(Consumer<KeyRange> to) {
    to.accept(KeyRange.single(key));
  }

  @Override
  public Optional<Refusal> check(RegionView before, ApplyPosition applyPosition) {
    if ((ignoreValue || ignoreLease) && !before.head(key).isLive()) {
      return Optional.of(Refusal.KEY_NOT_FOUND);
    }
    // Only the registrations in this region count here. The leader has checked the lease with the
    // owner region before it proposed the put.
    return lease == 0 || before.leases().admits(lease, key)
        ? Optional.empty()
        : Optional.of(Refusal.LEASE_NOT_FOUND);
  }

  @Override
  public Result run(CommandExecution commandExecution) {
    Version before =
        previous || ignoreValue ? commandExecution.newest(key) : commandExecution.head(key);
    boolean live = before.isLive();
    Bytes written = ignoreValue ? commandExecution.keepValue(before) : value;
    if (keepDeadline) {
      commandExecution.putKeepingDeadline(key, before, written, ttlMillis);
    } else {
      commandExecution.put(
          key,
          before,
          written,
          ignoreLease ? before.lease() : lease,
          ignoreLease ? before.ttlMillis() : ttlMillis);
    }
    return previous && live && commandExecution.retain(new KeyVersion(key, before))
        ? new Result.PutDone(Optional.of(new KeyVersion(key, before)))
        : Result.PutDone.PLAIN;
  }
}
