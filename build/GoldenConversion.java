import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.region.engine.StoreEngine;
import io.quorate.region.engine.StoreEngineConfig;
import io.quorate.region.storage.format.RegionMeta;
import io.quorate.store.StoreConfig;
import io.quorate.store.StoreNode;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * Opens the directories of GoldenKeys, and kills store 1 when it has converted no region, store 2 after one, and store
 * 3 after all. Run by build/golden-conversion. Needs release 0.9 or later.
 */
final class GoldenConversion {
  private static final int[] CONVERTED = {0, 1, 3};

  public static void main(String[] args) throws Exception {
    EmbeddedCluster.Builder builder = EmbeddedCluster.builder().pds(1).stores(3).dataDir(Path.of(args[0]));
    StoreEngineConfig slow = slowLimits();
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

  /** One round of garbage collection in a second leaves time to kill a store between two regions. The name of those limits differs by release. */
  private static StoreEngineConfig slowLimits() throws ReflectiveOperationException {
    RecordComponent[] components = StoreEngineConfig.class.getRecordComponents();
    Object[] values = new Object[components.length];
    for (int i = 0; i < values.length; i++) {
      Class<?> type = components[i].getType();
      values[i] = type.getPackageName().endsWith(".history")
          ? type.getConstructors()[0].newInstance(100_000, 4_096, 200, Duration.ofSeconds(1), 50_000L)
          : components[i].getAccessor().invoke(StoreEngineConfig.defaults());
    }
    return (StoreEngineConfig) StoreEngineConfig.class.getConstructors()[0].newInstance(values);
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
