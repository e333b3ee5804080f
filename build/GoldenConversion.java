import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.region.engine.StoreEngine;
import io.quorate.region.engine.StoreEngineConfig;
import io.quorate.region.history.CleaningLimits;
import io.quorate.region.storage.format.RegionMeta;
import io.quorate.store.StoreConfig;
import io.quorate.store.StoreNode;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * Opens the directories of GoldenKeys, and kills store 1 when it has converted no region, store 2 after one, and store
 * 3 after all. Run by build/golden-conversion. Needs release 0.9.
 */
final class GoldenConversion {
  private static final int[] CONVERTED = {0, 1, 3};

  public static void main(String[] args) throws Exception {
    EmbeddedCluster.Builder builder = EmbeddedCluster.builder().stores(3).dataDir(Path.of(args[0]));
    // One round of work in a second leaves time to kill a store between two regions.
    CleaningLimits rounds = new CleaningLimits(100_000, 4_096, 200, Duration.ofSeconds(1), 50_000);
    StoreEngineConfig usual = StoreEngineConfig.defaults();
    StoreEngineConfig slow = new StoreEngineConfig(usual.region(), usual.regionThreads(), usual.readerThreads(), usual.maxQueuedReads(),
        usual.store(), usual.tick(), usual.moves(), rounds, usual.merges(), usual.leases(), usual.watch(), usual.resolveEvery());
    BiFunction<StoreConfig, MeterRegistry, StoreNode> starter = (config, metrics) -> StoreNode.start(config, metrics, slow);
    Method setter = EmbeddedCluster.Builder.class.getDeclaredMethod("storeStarter", BiFunction.class);
    setter.setAccessible(true);
    setter.invoke(builder, starter);
    EmbeddedCluster cluster = builder.start();
    Set<Integer> running = new HashSet<>(Set.of(1, 2, 3));
    while (!running.isEmpty()) {
      for (int store : Set.copyOf(running)) {
        StoreEngine engine = cluster.store(store).orElseThrow().engine();
        int converted = engine.database().hasFamily("sizes") ? converted(engine) : -1;
        if (converted > CONVERTED[store - 1]) {
          throw new IllegalStateException("store " + store + " was too fast: run the script again");
        } else if (converted == CONVERTED[store - 1]) {
          running.remove(store);
          cluster.killStore(store);
        }
      }
      Thread.sleep(2);
    }
    Runtime.getRuntime().halt(0);
  }

  private static int converted(StoreEngine engine) throws Exception {
    int converted = 0;
    for (var region : engine.regions()) {
      byte[] key = RegionMeta.key(RegionMeta.INDEXED, region.descriptor().id());
      if (engine.database().db().get(engine.database().family("meta"), key) != null) {
        converted++;
      }
    }
    return converted;
  }
}
