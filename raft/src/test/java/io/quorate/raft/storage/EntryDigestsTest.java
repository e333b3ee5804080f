package io.quorate.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class EntryDigestsTest {
  private final EntryDigests digests = new EntryDigests();

  private static LogEntry entry(long index, long term) {
    LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
    entry.setId(new LogId(index, term));
    entry.setData(ByteBuffer.allocate(Long.BYTES).putLong(0, index * term));
    return entry;
  }

  private static LogSummary.Entry digest(long index, long term) {
    return new LogSummary.Entry(
        index,
        term,
        LogSummary.checksum(EntryType.ENTRY_TYPE_DATA, entry(index, term).getData()));
  }

  @Test
  void itKnowsExactlyTheEntriesOfTheLog() {
    for (int seed = 0; seed < 50; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      EntryDigests known = new EntryDigests();
      TreeMap<Long, Long> terms = new TreeMap<>();
      long next = 1L + random.nextInt(100);
      long term = 1;
      for (int step = 0; step < 300; step++) {
        int action = random.nextInt(40);
        if (action == 0) {
          next = Math.max(1, next - random.nextInt(30));
          term++;
          known.truncateAfter(next - 1);
          terms.tailMap(next).clear();
        } else if (action == 1) {
          long first = next + 5 - random.nextInt(60);
          next = Math.max(next, first);
          known.truncateBefore(first);
          terms.headMap(first).clear();
        } else {
          known.onAppended(entry(next, term));
          terms.put(next++, term);
        }
        long index = next + 5 - random.nextInt(80);
        Long expected = terms.get(index);
        assertThat(known.get(index))
            .as("seed %d", seed)
            .isEqualTo(expected == null ? null : digest(index, expected));
      }
    }
  }

  @Test
  void anEntryThatWasReplacedDuringItsReadIsNotKept() {
    long before = digests.truncations();
    digests.onRead(entry(4, 1), before);
    digests.truncateAfter(4);
    digests.onRead(entry(5, 1), before);
    assertThat(digests.get(4)).isEqualTo(digest(4, 1));
    assertThat(digests.get(5)).isNull();
  }

  @Test
  void aTermThatDoesNotFitIsUnknown() {
    digests.onAppended(entry(1, 0xFFFF_FFFFL));
    digests.onAppended(entry(2, 1L << 32));
    assertThat(digests.get(1)).isEqualTo(digest(1, 0xFFFF_FFFFL));
    assertThat(digests.get(2)).isNull();
  }
}
