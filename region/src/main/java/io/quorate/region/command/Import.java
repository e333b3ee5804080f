package io.quorate.region.command;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;
import io.quorate.region.mvcc.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * Creates many keys at one revision, with an event for each. Keys that exist with the same value
 * are skipped, so a retry changes nothing.
 *
 * @param entries in ascending key order
 */
public record Import(List<Entry> entries) implements Command {
  /** A key with its value. */
  public record Entry(Bytes key, Bytes value) {}

  public Import {
    entries = List.copyOf(entries);
  }

  @Override
  public Optional<Refusal> malformed() {
    boolean ascending = true;
    Bytes last = Bytes.EMPTY;
    for (Entry entry : entries) {
      ascending &= last.compareTo(entry.key()) < 0;
      last = entry.key();
    }
    return ascending && !entries.isEmpty() && entries.size() <= Restore.MAX_KEYS
        ? Optional.empty()
        : Optional.of(Refusal.invalid("quorate: an import needs 1 to " + Restore.MAX_KEYS
            + " different keys in ascending order"));
  }

  /** Returns the range from the first key to the last. */
  public KeyRange span() {
    return new KeyRange(
        entries.get(0).key(), entries.get(entries.size() - 1).key().next());
  }

  @Override
  public boolean addsData() {
    return true;
  }

  @Override
  public void addLeased(ObjLongConsumer<Bytes> to) {}

  @Override
  public boolean within(KeyRange range) {
    return range.contains(span());
  }

  @Override
  public void addTouched(Consumer<KeyRange> to) {
    to.accept(span());
  }

  @Override
  public void addWritten(Consumer<KeyRange> to) {
    to.accept(span());
  }

  @Override
  public Optional<Refusal> check(RegionView before, ApplyPosition applyPosition) {
    for (Entry entry : entries) {
      if (before.head(entry.key()).isLive()
          && !before.newest(entry.key()).value().equals(entry.value())) {
        return Optional.of(Refusal.invalid("quorate: key " + entry.key()
            + " exists with another value: import into an empty range"));
      }
    }
    return Optional.empty();
  }

  @Override
  public Result run(CommandExecution commandExecution) {
    for (Entry entry : entries) {
      Version before = commandExecution.head(entry.key());
      if (!before.isLive()) {
        commandExecution.put(entry.key(), before, entry.value(), 0, 0);
      }
    }
    return Result.Imported.DONE;
  }

  @Override
  public int weight() {
    return 48
        + entries.stream()
            .mapToInt(entry -> 8 + entry.key().length() + entry.value().length())
            .sum();
  }

  /** Writes the fields into a log entry. */
  public void write(ByteWriter out) {
    out.putVarint(entries.size());
    entries.forEach(entry -> out.putBytes(entry.key()).putBytes(entry.value()));
  }

  public static Import read(ByteReader in) {
    int count = in.takeCount();
    List<Entry> entries = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      entries.add(new Entry(in.takeBytes(), in.takeBytes()));
    }
    return new Import(entries);
  }
}
