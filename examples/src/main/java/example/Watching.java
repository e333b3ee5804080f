package example;

import io.quorate.client.BlockingWatch;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.RangeResult;
import io.quorate.client.watch.WatchOptions;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Reads the keys with a prefix, and then receives each later change once, in order. */
public final class Watching {
  private final KvClient client;
  private final KeyRange range;

  public Watching(KvClient client, Bytes prefix) {
    this.client = client;
    this.range = KeyRange.prefix(prefix);
  }

  /** Passes on the current keys, and returns a watch that the caller closes. */
  public BlockingWatch readAndWatch(Consumer<String> current) {
    RangeResult read = client.blocking().range(range);
    read.kvs().forEach(kv -> current.accept(text(kv)));
    // The watch begins directly after the revision of the read, so no change falls between them.
    return client.blocking().watch(range, WatchOptions.DEFAULT.from(read.revision() + 1));
  }

  /** Waits for at least so many changes. */
  public static List<String> take(BlockingWatch watch, int count) throws InterruptedException {
    List<String> changes = new ArrayList<>();
    while (changes.size() < count) {
      watch.take().events().forEach(event -> changes.add(event.type() + " " + text(event.kv())));
    }
    return changes;
  }

  private static String text(KeyValue kv) {
    return kv.key() + "=" + kv.value();
  }
}
