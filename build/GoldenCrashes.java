import static io.quorate.model.Bytes.utf8;

import io.quorate.client.ClientConfig;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.model.Bytes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Sends a load that ends a store of release 9bba3394 with 704 MiB. Run by build/golden-crashes. Keys and values repeat
 * themselves, so that the recorded files are small.
 */
final class GoldenCrashes {
  private static final int LEASES = 25;

  public static void main(String[] args) {
    QuorateClient client = QuorateClient.open(
        ClientConfig.of(args[0]).withTimeouts(Duration.ofMinutes(1), Duration.ofSeconds(20)));
    client.blocking().put(utf8("neighbour"), utf8("untouched"));
    switch (args[1]) {
      case "kept-values" -> keepValues(client);
      case "expired-leases" -> fillLeases(client);
      default -> throw new IllegalArgumentException("the loads are kept-values and expired-leases");
    }
    Runtime.getRuntime().halt(0);
  }

  /** One small transaction moves 80 values of 1 MB to a lease. */
  private static void keepValues(QuorateClient client) {
    List<String> keys = IntStream.range(10, 90).mapToObj(i -> "doc/" + i).toList();
    keys.forEach(key -> client.blocking().put(utf8(key), utf8(key.repeat(1_000_000 / key.length()))));
    client.leases().grant(3_600, 71).join();
    PutOptions move = PutOptions.DEFAULT.ignoringValue().withLease(71);
    List<TxnOp> puts = keys.stream().map(key -> TxnOp.put(utf8(key), Bytes.EMPTY, move)).toList();
    client.commit(new Txn(List.of(), puts, List.of())).exceptionally(unknown -> null).join();
  }

  /** Leases with 1,000 long keys each get their last keep-alive at the same time. */
  private static void fillLeases(QuorateClient client) {
    LongStream.rangeClosed(1, LEASES).forEach(id -> client.leases().grant(20, id).join());
    for (long id = 1; id <= LEASES; id++) {
      Map<Bytes, Bytes> events = new HashMap<>();
      for (int key = 0; key < 1_000; key++) {
        events.put(utf8("event/" + id + "/" + key + "/" + "e".repeat(2_000)), utf8("started"));
      }
      client.putAll(events, PutOptions.DEFAULT.withLease(id)).join();
      LongStream.rangeClosed(1, LEASES)
          .mapToObj(client.leases()::keepAliveOnce)
          .toList()
          .forEach(CompletableFuture::join);
    }
    client.blocking().put(utf8("loaded"), Bytes.EMPTY);
  }
}
