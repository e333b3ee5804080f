package io.quorate.client.bulk;

import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SortedEntriesTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 30, 5_000})
  void anyNumberOfRunsIsMergedInOrder(int count, @TempDir Path directory) throws IOException {
    SortedEntries entries = new SortedEntries(directory, 4_000);
    Map<Bytes, Bytes> expected = new TreeMap<>();
    Random random = new Random(count);
    for (int i = 0; i < count; i++) {
      byte[] key = new byte[8 + random.nextInt(20)];
      random.nextBytes(key);
      Bytes value = utf8("v".repeat(i % 500 == 7 ? 10_000 : i % 3));
      expected.put(Bytes.wrap(key), value);
      entries.add(Bytes.wrap(key), value);
    }
    List<Map.Entry<Bytes, Bytes>> sorted = new ArrayList<>();
    entries.drain(sorted::add);
    assertThat(sorted).isEqualTo(List.copyOf(expected.entrySet()));
    assertThat(directory).isEmptyDirectory();
  }
}
