package io.quorate.lab.load;

import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.load.DataSet;
import io.quorate.cli.option.ConnectionOptions;
import io.quorate.client.QuorateClient;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code quorate bench writers}: a load in which a slow store holds up only the clients of its own
 * regions.
 */
@Command(
    name = "writers",
    description =
        "Puts random values until it is stopped, with closed-loop clients that each stay in one region, unless --any-region is set.",
    mixinStandardHelpOptions = true)
public final class RegionWritersCommand implements Callable<Integer> {
  private static final long PROGRESS_MILLIS = 200;

  @Mixin
  private ConnectionOptions target = new ConnectionOptions();

  @Mixin
  private DataSet data = new DataSet();

  @Option(
      names = "--clients",
      defaultValue = "1",
      description = "Clients for each region (default ${DEFAULT-VALUE}).")
  int clients;

  @Option(
      names = "--any-region",
      description = "Each client writes to all keys. Then --clients is their total number.")
  boolean anyRegion;

  @Option(
      names = "--progress",
      description = "Print the number of acknowledged puts five times a second.")
  boolean progress;

  @Override
  public Integer call() throws InterruptedException {
    try (QuorateClient client = target.open()) {
      List<Bytes> keys =
          IntStream.range(0, data.keys()).mapToObj(data::key).map(Bytes::wrap).toList();
      List<KeyRange> ranges = anyRegion
          ? List.of(KeyRange.ALL)
          : client.placement().listRegions().join().stream()
              .map(region -> region.region().range())
              .toList();
      List<LoadGenerator> loads = new ArrayList<>();
      for (KeyRange range : ranges) {
        List<Bytes> own = keys.stream().filter(range::contains).toList();
        if (!own.isEmpty()) {
          loads.add(new LoadGenerator(clients)
              .startClients(random -> client.put(
                  own.get(random.nextInt(own.size())), Bytes.wrap(data.value(0, random)))));
        }
      }
      while (progress) {
        System.out.println(loads.stream().mapToLong(LoadGenerator::successes).sum());
        Thread.sleep(PROGRESS_MILLIS);
      }
      new CountDownLatch(1).await();
    }
    return 0;
  }
}
