import static io.quorate.model.Bytes.utf8;

import io.quorate.client.QuorateClient;
import io.quorate.embedded.EmbeddedCluster;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Writes keys into three regions of three stores. Of every ten, it replaces one and deletes one. Run by
 * build/golden-conversion.
 */
final class GoldenKeys {
  private static final int KEYS = 5_000;

  public static void main(String[] args) {
    try (EmbeddedCluster cluster = EmbeddedCluster.builder().pds(1).stores(3).splitKeys("b", "c").dataDir(Path.of(args[0])).start()) {
      QuorateClient client = cluster.client();
      for (String prefix : new String[] {"a", "b", "c"}) {
        every(1, i -> client.put(utf8(prefix + i), utf8("first")));
        every(10, i -> client.put(utf8(prefix + i), utf8("second")));
        every(10, i -> client.delete(utf8(prefix + (i + 1))));
      }
    }
    Runtime.getRuntime().halt(0);
  }

  private static void every(int step, IntFunction<CompletableFuture<?>> write) {
    for (int from = 0; from < KEYS; from += 500) {
      CompletableFuture.allOf(IntStream.range(from, from + 500).filter(i -> i % step == 0).mapToObj(write).toArray(CompletableFuture[]::new)).join();
    }
  }
}
