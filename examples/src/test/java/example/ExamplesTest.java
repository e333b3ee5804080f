package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.quorate.client.BlockingWatch;
import io.quorate.client.QuorateClient;
import io.quorate.embedded.junit.WithQuorate;
import io.quorate.model.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The annotation starts a real cluster in this JVM. Its accounts lie in two regions. */
@WithQuorate(splitKeys = "example/accounts/m")
@Timeout(120)
class ExamplesTest {
  @Test
  void writesContinueOverASplit(QuorateClient client) {
    Routing routing = new Routing(client);
    assertEquals(1, routing.regions().size());

    routing.writeDuringSplit();

    assertEquals(2, routing.regions().size());
    assertEquals(Routing.COUNT, client.blocking().range(Routing.ORDERS).kvs().size());
  }

  @Test
  void concurrentTransfersNeverOverdraw(QuorateClient client) throws Exception {
    Bank bank = new Bank(client);
    bank.open("ada", 25);
    bank.open("zoe", 0);

    List<Boolean> moved = fourAtOnce(() -> bank.transfer("ada", "zoe", 10));

    assertEquals(2, Collections.frequency(moved, true));
    assertEquals(List.of(5L, 20L), List.of(bank.balance("ada"), bank.balance("zoe")));
  }

  @Test
  void aWatchContinuesWhereTheReadEnded(QuorateClient client) throws InterruptedException {
    Bytes key = Bytes.utf8("color");
    client.blocking().put(key, Bytes.utf8("red"));
    List<String> current = new ArrayList<>();

    try (BlockingWatch watch = new Watching(client, key).readAndWatch(current::add)) {
      client.blocking().put(key, Bytes.utf8("green"));

      assertEquals(List.of("color=red"), current);
      assertEquals(List.of("PUT color=green"), Watching.take(watch, 1));
    }
  }

  @Test
  void eachOwnerOfTheLockWritesAnotherReport(QuorateClient client) throws Exception {
    List<Long> numbers = fourAtOnce(new Locking(client)::writeNextReport);

    assertEquals(List.of(1L, 2L, 3L, 4L), numbers.stream().sorted().toList());
  }

  @Test
  void theUsageOfABucketEqualsItsObjects(QuorateClient client) {
    ObjectStore store = new ObjectStore(client);
    for (String name : List.of("docs/a", "photos/1", "photos/2", "photos/3")) {
      store.put("ada", name, 10);
    }
    long version = store.version("ada", "docs/a").orElseThrow();
    store.put("ada", "docs/a", 15);
    store.put("adam", "photos/9", 99);

    assertNotEquals(version, store.version("ada", "docs/a").orElseThrow());
    assertEquals(List.of("photos/2", "photos/3"), store.list("ada", "photos/", "photos/1", 10));
    assertEquals(1, store.delete("ada", List.of("photos/2", "missing")));
    assertEquals(3, store.count("ada"));
    assertEquals(List.of(35L, 35L), List.of(store.usedBytes("ada"), store.audit("ada")));
  }

  private static <T> List<T> fourAtOnce(Callable<T> work) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(4);
    try {
      List<T> results = new ArrayList<>();
      for (Future<T> result : threads.invokeAll(Collections.nCopies(4, work))) {
        results.add(result.get());
      }
      return results;
    } finally {
      threads.shutdownNow();
    }
  }
}
