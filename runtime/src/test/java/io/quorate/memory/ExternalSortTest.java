package io.quorate.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExternalSortTest {
  private record Entry(int key, int number, int padding) {}

  private static final class Format implements ExternalSort.Format<Integer, Entry> {
    @Override
    public Integer key(Entry entry) {
      return entry.key();
    }

    @Override
    public int size(Entry entry) {
      return 3 * Integer.BYTES + entry.padding();
    }

    @Override
    public void write(Entry entry, ByteBuffer out) {
      out.putInt(entry.key())
          .putInt(entry.number())
          .putInt(entry.padding())
          .put(new byte[entry.padding()]);
    }

    @Override
    public Entry read(ByteBuffer in) {
      Entry entry = new Entry(in.getInt(), in.getInt(), in.getInt());
      in.position(in.position() + entry.padding());
      return entry;
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 30, 500, 20_000})
  void anyNumberOfRunsIsMergedInStableOrder(int count, @TempDir Path directory) {
    Spool spool = Spool.in(directory);
    List<Entry> expected = new ArrayList<>();
    Random random = new Random(count);
    try (ExternalSort<Integer, Entry> sort = new ExternalSort<>(spool, new Format(), 50, 2_000)) {
      for (int i = 0; i < count; i++) {
        expected.add(new Entry(random.nextInt(100), i, i % 500 == 7 ? 10_000 : i % 3));
        sort.add(expected.get(i));
      }
      sort.finish();
      expected.sort(Comparator.comparingInt(Entry::key));
      assertThat(sort.all()).toIterable().containsExactlyElementsOf(expected);
      for (int from : List.of(-1, 50, 99, 100)) {
        assertThat(sort.from(from))
            .toIterable()
            .containsExactlyElementsOf(
                expected.stream().filter(entry -> entry.key() >= from).toList());
      }
      sort.keepLast();
      TreeMap<Integer, Entry> last = new TreeMap<>();
      expected.forEach(entry -> last.put(entry.key(), entry));
      assertThat(sort.all()).toIterable().containsExactlyElementsOf(last.values());
      // The files have no names, so a killed process leaves none behind.
      assertThat(directory).isEmptyDirectory();
    }
    assertThat(spool.used()).isZero();
  }
}
