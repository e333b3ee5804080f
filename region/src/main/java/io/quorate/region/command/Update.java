package io.quorate.region.command;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.NumberChange;
import io.quorate.region.mvcc.Version;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * Changes the number at a key. The key keeps its lease or time to live.
 *
 * @param keepDeadline whether the time continues; otherwise it starts again
 * @param ttlMillis time to live of a new key, only with {@code keepDeadline}; 0 for none
 */
public record Update(Bytes key, NumberChange change, boolean keepDeadline, long ttlMillis)
    implements Command {
  /** Creates an update that starts the time to live again. */
  public Update(Bytes key, NumberChange change) {
    this(key, change, false, 0);
  }

  @Override
  public int weight() {
    return 48 + key.length();
  }

  @Override
  public boolean addsData() {
    return true;
  }

  @Override
  public Optional<Refusal> malformed() {
    if (ttlMillis != 0 && !keepDeadline) {
      return Optional.of(
          Refusal.invalid("quorate: an update sets a time to live only with keep_deadline"));
    }
    return Validation.check(key).or(() -> Validation.checkTtl(ttlMillis, false));
  }

  @Override
  public void addLeased(ObjLongConsumer<Bytes> to) {}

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
    addTouched(to);
  }

  @Override
  public Optional<Refusal> check(RegionView before, ApplyPosition applyPosition) {
    return check(before.newest(key));
  }

  /** Returns a refusal if the change has no result on this version. */
  public Optional<Refusal> check(Version newest) {
    if (change.applyTo(newest.liveValue()).isPresent()) {
      return Optional.empty();
    }
    io.quorate.proto.Refusal refusal = change.refusal(key, newest.value());
    return Optional.of(new Refusal(refusal.getCode(), refusal.getMessage(), 0));
  }

  @Override
  public Result run(CommandExecution commandExecution) {
    // A transaction writes a key only once, so this is the version that was checked.
    Version before = commandExecution.newest(key);
    long number = change.applyTo(before.liveValue()).orElseThrow();
    Bytes value = NumberChange.format(number);
    if (keepDeadline) {
      commandExecution.putKeepingDeadline(key, before, value, ttlMillis);
    } else {
      commandExecution.put(key, before, value, before.lease(), before.ttlMillis());
    }
    return new Result.Updated(number);
  }
}
