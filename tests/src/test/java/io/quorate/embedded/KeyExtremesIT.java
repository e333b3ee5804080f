package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.CommandRun;
import io.quorate.client.BlockingClient;
import io.quorate.client.BlockingWatch;
import io.quorate.client.typed.Codecs;
import io.quorate.client.typed.Entry;
import io.quorate.client.typed.Scan;
import io.quorate.client.typed.TypedView;
import io.quorate.client.watch.WatchOptions;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The smallest and the longest key work like any other. */
class KeyExtremesIT {
  private static final Bytes SMALLEST = Bytes.EMPTY.next();
  private static final Bytes OTHER = Bytes.utf8("a");

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void rangesFromTheStartIncludeTheByteZero(boolean borderAtIt, @TempDir Path directory)
      throws InterruptedException {
    String[] borders = borderAtIt ? new String[] {"\0"} : new String[0];
    try (EmbeddedCluster cluster =
        EmbeddedCluster.builder().stores(1).splitKeys(borders).start()) {
      BlockingClient kv = cluster.client().blocking();
      long revision = kv.put(SMALLEST, OTHER).revision();
      kv.put(OTHER, OTHER);
      TypedView<Bytes, Bytes> view =
          TypedView.of(cluster.client(), Bytes.EMPTY, Codecs.BYTES, Codecs.BYTES);
      Scan<Bytes> all = Scan.all();

      assertThat(kv.range(KeyRange.ALL).count()).isEqualTo(2);
      assertThat(view.scan(all).map(Entry::key)).containsExactly(SMALLEST, OTHER);
      assertThat(view.scan(all.descending()).map(Entry::key)).containsExactly(OTHER, SMALLEST);
      assertThat(view.page(all.descending().withLimit(5)).entries()).hasSize(2);
      assertThat(view.page(all.descending().afterKey(SMALLEST)).entries()).isEmpty();
      assertThat(view.split(all, 4).stream().map(view::count)).containsExactly(1L, 1L);
      try (BlockingWatch watch = kv.watch(KeyRange.ALL, WatchOptions.DEFAULT.from(revision))) {
        assertThat(watch.take().events().getFirst().kv().key()).isEqualTo(SMALLEST);
      }
      assertThat(view.transact(tx -> {
                tx.put(OTHER, SMALLEST);
                return tx.scan(all).size();
              })
              .value())
          .isEqualTo(2);
      String pd = "--pd=" + cluster.pdAddresses();
      String backup = directory.resolve("backup").toString();
      assertThat(CommandRun.of("backup", backup, pd).exitCode()).isZero();
      assertThat(view.deleteRange(all)).isEqualTo(2);
      kv.putAll(Map.of(SMALLEST, OTHER, OTHER, OTHER));
      assertThat(view.transact(tx -> tx.deleteRange(all)).value()).isEqualTo(2);
      assertThat(view.count(all)).isZero();
    }
  }

  @Test
  void everyKeyThatAPutStoresCanBeDeletedByItsName() {
    try (EmbeddedCluster cluster = EmbeddedCluster.builder().stores(1).start()) {
      BlockingClient kv = cluster.client().blocking();
      Bytes longest = Bytes.utf8("k".repeat(Protocol.MAX_REQUEST_BYTES - 16));
      kv.put(longest, Bytes.EMPTY);
      assertThat(kv.delete(longest).deleted()).isEqualTo(1);
      kv.putAll(Map.of(OTHER, OTHER));
      kv.put(longest, Bytes.EMPTY);
      assertThat(kv.deleteAll(List.of(OTHER, longest))).isEqualTo(2);
    }
  }
}
