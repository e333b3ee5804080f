package example;

import io.quorate.client.QuorateClient;
import io.quorate.client.placement.Located;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.List;

/**
 * Writes keys while their region is split. The code that writes knows nothing of regions: the
 * client finds the store of each key, and repeats a request that has met the split.
 */
public final class Routing {
  static final KeyRange ORDERS = KeyRange.prefix(Bytes.utf8("example/orders/"));
  static final int COUNT = 100;

  private static final Duration SPLIT_TIMEOUT = Duration.ofMinutes(1);

  private final QuorateClient client;

  public Routing(QuorateClient client) {
    this.client = client;
  }

  /** Writes all orders again and again, until a split is complete. Returns the number of puts. */
  public int writeDuringSplit() {
    // The client now has a route for these keys, which the split makes stale.
    int puts = writeAll();
    if (regions().size() == 1) {
      // A cluster splits its regions by itself when they grow. Here we do not wait for that.
      client
          .placement()
          .admin()
          .split(List.of(key(COUNT / 2)), /* scatter= */ false)
          .join();
    }
    long start = System.nanoTime();
    while (regions().size() == 1) {
      if (System.nanoTime() - start > SPLIT_TIMEOUT.toNanos()) {
        throw new IllegalStateException("the region was not split within " + SPLIT_TIMEOUT);
      }
      puts += writeAll();
    }
    return puts + writeAll();
  }

  private int writeAll() {
    for (int order = 0; order < COUNT; order++) {
      client.blocking().put(key(order), Bytes.utf8("paid"));
    }
    return COUNT;
  }

  private static Bytes key(int order) {
    return Bytes.utf8("example/orders/" + (1000 + order));
  }

  /** Returns a line for each region with orders. Applications do not need this. */
  public List<String> regions() {
    return client.placement().lookup(ORDERS, 0).join().regions().stream()
        .map(Routing::describe)
        .toList();
  }

  private static String describe(Located located) {
    return "region " + located.region().id() + " holds " + located.region().range()
        + located.leader().map(leader -> ", led by store " + leader.store()).orElse("");
  }
}
