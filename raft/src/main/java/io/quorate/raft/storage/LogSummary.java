package io.quorate.raft.storage;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.google.protobuf.ByteString;
import io.quorate.api.Internal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Some entries of a Raft log, without their data. It shows whether two logs can belong to one
 * history, also after they were truncated. Immutable.
 *
 * @param entries ordered by index
 * @hidden
 */
@Internal
public record LogSummary(List<Entry> entries) {
  public static final LogSummary EMPTY = new LogSummary(List.of());

  /** Two histories that begin a term at the same index are compared by this many entries of it. */
  public static final int FIRST_ENTRIES = 5;

  /** Older terms are dropped. */
  public static final int TERMS_KEPT = 64;

  private static final int ENTRY_BYTES = 2 * Long.BYTES + Integer.BYTES;

  /** One entry. Its checksum is 0 if it has no data, or they are not known. */
  public record Entry(long index, long term, int checksum) {
    /** Returns whether no log has both entries. Its terms never decrease. */
    public boolean contradicts(Entry other) {
      if (index != other.index) {
        return index < other.index ? term > other.term : term < other.term;
      }
      return term != other.term || hasOtherData(other);
    }

    /** Returns whether one term has used this index for other data. False if that is not known. */
    public boolean hasOtherData(Entry other) {
      return index == other.index
          && term == other.term
          && checksum != 0
          && other.checksum != 0
          && checksum != other.checksum;
    }

    @Override
    public String toString() {
      return term + "/" + index;
    }
  }

  public LogSummary {
    entries = entries.stream()
        .filter(entry -> entry.index() != 0 && entry.term() != 0)
        .sorted(
            Comparator.comparingLong(Entry::index).thenComparing(entry -> entry.checksum() == 0))
        .toList();
  }

  /** Returns the checksum of an entry's data, as {@link Entry} has it. */
  public static int checksum(EntryType type, @Nullable ByteBuffer data) {
    CRC32C checksum = new CRC32C();
    if (type == EntryType.ENTRY_TYPE_DATA && data != null) {
      checksum.update(data.duplicate());
    }
    return (int) checksum.getValue();
  }

  /** Returns an entry of the other summary that no log has together with these entries. */
  public Optional<Entry> contradictionIn(LogSummary other) {
    return other.entries.stream()
        .filter(theirs -> entries.stream().anyMatch(theirs::contradicts))
        .findFirst();
  }

  /** Returns the entries of both summaries, which must be of one log. */
  public LogSummary and(LogSummary other) {
    return new LogSummary(
        Stream.concat(entries.stream(), other.entries.stream()).toList());
  }

  public LogSummary upTo(long index) {
    return new LogSummary(
        entries.stream().filter(entry -> entry.index() <= index).toList());
  }

  /** Keeps only the first entries and the last one of each of the newest terms. */
  public LogSummary reducedTo(int terms) {
    List<List<Entry>> byTerm = new ArrayList<>();
    Entry previous = new Entry(0, 0, 0);
    for (Entry entry : entries) {
      if (entry.index() == previous.index()) {
        continue;
      } else if (entry.term() != previous.term()) {
        byTerm.add(new ArrayList<>());
      }
      List<Entry> term = byTerm.get(byTerm.size() - 1);
      if (term.size() > FIRST_ENTRIES) {
        term.remove(FIRST_ENTRIES);
      }
      term.add(entry);
      previous = entry;
    }
    return new LogSummary(byTerm.stream()
        .skip(Math.max(0, byTerm.size() - terms))
        .flatMap(List::stream)
        .toList());
  }

  /** Returns index (8 bytes), term (8) and checksum (4) of each entry. */
  public ByteString encode() {
    ByteBuffer out = ByteBuffer.allocate(entries.size() * ENTRY_BYTES);
    entries.forEach(
        entry -> out.putLong(entry.index()).putLong(entry.term()).putInt(entry.checksum()));
    return ByteString.copyFrom(out.flip());
  }

  public static LogSummary decode(ByteBuffer in) {
    List<Entry> entries = new ArrayList<>();
    while (in.remaining() >= ENTRY_BYTES) {
      entries.add(new Entry(in.getLong(), in.getLong(), in.getInt()));
    }
    return new LogSummary(entries);
  }
}
