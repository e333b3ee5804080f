package io.quorate.region.command;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.SequentialKeys;
import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * Puts the key that consists of a prefix and the revision of the command. Never part of a
 * {@link Txn}.
 *
 * @param from selects the region; the key of an earlier attempt of this write is not below it
 * @param ttlMillis time to live; 0 for none
 */
public record Append(Bytes prefix, Bytes from, Bytes value, long ttlMillis) implements Command {

  /** Returns the key at a revision. */
  public Bytes key(long revision) {
    return SequentialKeys.of(prefix, revision);
  }

  /** Returns all keys that the command may write. They may extend beyond the region. */
  public KeyRange candidates() {
    return KeyRange.of(from, key(Long.MAX_VALUE).next());
  }

  @Override
  public int weight() {
    return 48 + 2 * from.length() + value.length();
  }

  @Override
  public boolean addsData() {
    return true;
  }

  @Override
  public Optional<Refusal> malformed() {
    return from.startsWith(prefix) && !candidates().isEmpty() && !from.isEmpty()
        ? Validation.checkTtl(ttlMillis, false)
        : Optional.of(Refusal.invalid("quorate: an append must start at a key of its sequence"));
  }

  @Override
  public void addLeased(ObjLongConsumer<Bytes> to) {}

  @Override
  public boolean within(KeyRange range) {
    return range.contains(from);
  }

  @Override
  public void addTouched(Consumer<KeyRange> to) {
    to.accept(KeyRange.single(from));
  }

  @Override
  public void addWritten(Consumer<KeyRange> to) {
    to.accept(candidates());
  }

  @Override
  public Optional<Refusal> check(RegionView before, ApplyPosition applyPosition) {
    Bytes key = key(applyPosition.revision());
    KeyRange region = before.descriptor().range();
    if (key.compareTo(from) < 0) {
      return Optional.of(Refusal.FUTURE_REVISION);
    }
    return region.contains(key)
        ? LockConflicts.of(before.locks(), Put.of(key, value))
        : Optional.of(Refusal.sequenceMoved(region.end(), applyPosition.revision()));
  }

  @Override
  public Result run(CommandExecution commandExecution) {
    Bytes key = key(commandExecution.revision());
    commandExecution.put(key, commandExecution.head(key), value, 0, ttlMillis);
    return Result.Appended.DONE;
  }

  /** Writes the fields into a log entry. */
  public void write(ByteWriter out) {
    out.putBytes(prefix).putBytes(from).putBytes(value).putVarint(ttlMillis);
  }

  /** Reads what {@link #write} has written. */
  public static Append read(ByteReader in) {
    return new Append(in.takeBytes(), in.takeBytes(), in.takeBytes(), in.takeVarint());
  }
}
