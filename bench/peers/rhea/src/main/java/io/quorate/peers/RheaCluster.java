package io.quorate.peers;

import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.rhea.options.PlacementDriverOptions;
import com.alipay.sofa.jraft.rhea.options.RegionEngineOptions;
import com.alipay.sofa.jraft.rhea.options.RegionRouteTableOptions;
import com.alipay.sofa.jraft.rhea.options.RheaKVStoreOptions;
import com.alipay.sofa.jraft.rhea.options.RocksDBOptions;
import com.alipay.sofa.jraft.rhea.options.StoreEngineOptions;
import com.alipay.sofa.jraft.rhea.storage.StorageType;
import com.alipay.sofa.jraft.rhea.util.Constants;
import com.alipay.sofa.jraft.util.Endpoint;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import picocli.CommandLine.Option;
import site.ycsb.Utils;

/**
 * Common options of the servers and clients of a RheaKV cluster, and their conversion to RheaKV's options. The cluster
 * has no placement driver and fixed regions. All other options have RheaKV's defaults.
 */
public final class RheaCluster {
  private static final long CLUSTER_ID = 1;
  private static final String CLUSTER_NAME = "peers";

  /** One range. A missing bound means that the range is unbounded there. */
  private record Range(long regionId, String start, String end) {}

  @Option(names = "--peers", required = true, description = "all stores: host:port,host:port,...")
  String peers;

  @Option(
      names = "--regions",
      defaultValue = "1",
      description = "ranges the keys are cut into, e.g. 1 or 8 (${DEFAULT-VALUE})")
  int regions;

  /** Returns the options of a store with this address and data directory. */
  RheaKVStoreOptions store(Endpoint address, Path directory, int keys) {
    RaftOptions raft = new RaftOptions();
    raft.setSync(true);
    raft.setSyncMeta(true);
    NodeOptions node = new NodeOptions();
    node.setRaftOptions(raft);
    RocksDBOptions rocks = new RocksDBOptions();
    rocks.setDbPath(directory.resolve("db").toString());
    StoreEngineOptions store = new StoreEngineOptions();
    store.setStorageType(StorageType.RocksDB);
    store.setRocksDBOptions(rocks);
    store.setRaftDataPath(directory.resolve("raft").toString());
    store.setServerAddress(address);
    store.setCommonNodeOptions(node);
    store.setRegionEngineOptionsList(engines(keys));
    RheaKVStoreOptions options = common(List.of());
    options.setStoreEngineOptions(store);
    return options;
  }

  /** Returns the options of a client. */
  RheaKVStoreOptions client(int keys, boolean batching) {
    RheaKVStoreOptions options = common(routes(keys));
    options.getBatchingOptions().setAllowBatching(batching);
    return options;
  }

  private RheaKVStoreOptions common(List<RegionRouteTableOptions> routes) {
    PlacementDriverOptions placement = new PlacementDriverOptions();
    placement.setFake(true);
    placement.setRegionRouteTableOptionsList(routes);
    RheaKVStoreOptions options = new RheaKVStoreOptions();
    options.setClusterId(CLUSTER_ID);
    options.setClusterName(CLUSTER_NAME);
    options.setInitialServerList(peers);
    options.setPlacementDriverOptions(placement);
    return options;
  }

  private List<RegionEngineOptions> engines(int keys) {
    List<RegionEngineOptions> engines = new ArrayList<>();
    for (Range range : ranges(keys)) {
      RegionEngineOptions engine = new RegionEngineOptions();
      engine.setRegionId(range.regionId());
      if (range.start() != null) {
        engine.setStartKey(range.start());
      }
      if (range.end() != null) {
        engine.setEndKey(range.end());
      }
      engines.add(engine);
    }
    return engines;
  }

  private List<RegionRouteTableOptions> routes(int keys) {
    List<RegionRouteTableOptions> routes = new ArrayList<>();
    for (Range range : ranges(keys)) {
      RegionRouteTableOptions route = new RegionRouteTableOptions();
      route.setRegionId(range.regionId());
      if (range.start() != null) {
        route.setStartKey(range.start());
      }
      if (range.end() != null) {
        route.setEndKey(range.end());
      }
      routes.add(route);
    }
    return routes;
  }

  private List<Range> ranges(int keys) {
    if (regions == 1) {
      return List.of(new Range(Constants.DEFAULT_REGION_ID, null, null));
    }
    List<String> boundaries = boundaries(keys);
    List<Range> ranges = new ArrayList<>();
    for (int i = 0; i < regions; i++) {
      ranges.add(new Range(
          i + 1L,
          i == 0 ? null : boundaries.get(i - 1),
          i == regions - 1 ? null : boundaries.get(i)));
    }
    return ranges;
  }

  /** Returns the boundaries that divide YCSB's keys into regions of about equal size. */
  private List<String> boundaries(int keys) {
    List<String> sample = IntStream.range(0, Math.min(keys, 100_000))
        .mapToObj(number -> "user" + Utils.hash(number))
        .sorted()
        .toList();
    return IntStream.range(1, regions)
        .mapToObj(region -> sample.get(sample.size() * region / regions))
        .toList();
  }
}
