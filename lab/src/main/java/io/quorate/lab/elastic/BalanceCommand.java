package io.quorate.lab.elastic;

import io.quorate.cli.option.ConnectionOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.placement.Located;
import io.quorate.client.placement.PlacementClient;
import io.quorate.client.placement.RegionListing;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.StoreState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code quorate bench balance}: measures how evenly bytes and leaders are distributed over the
 * stores.
 */
@Command(
    name = "balance",
    description = {
      "Prints the replicas, bytes and leaders of each live store, and the largest deviation from the mean.",
      "Exits with 1 if the deviation exceeds --within after --wait."
    },
    mixinStandardHelpOptions = true)
public final class BalanceCommand implements Callable<Integer> {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  @Mixin
  private ConnectionOptions target = new ConnectionOptions();

  @Option(
      names = "--within",
      defaultValue = "15",
      description = "Maximum deviation in percent of the mean (default ${DEFAULT-VALUE}).")
  double within;

  @Option(
      names = "--wait",
      defaultValue = "0s",
      description = "Maximum time to wait for this deviation (default ${DEFAULT-VALUE}).")
  Duration wait = Duration.ZERO;

  @Option(
      names = "--stores",
      defaultValue = "0",
      description = "Also wait until this many stores are up (default ${DEFAULT-VALUE}).")
  int stores;

  @Override
  public Integer call() throws InterruptedException {
    long startedAt = System.nanoTime();
    try (QuorateClient client = target.open()) {
      while (true) {
        Balance balance = check(client.placement());
        boolean even = balance.shares().size() >= stores && balance.isWithin(within / 100);
        long waited = System.nanoTime() - startedAt;
        if (even || waited >= wait.toNanos()) {
          System.out.println(balance);
          System.out.printf(
              Locale.ROOT,
              "%s after %d s%n",
              even ? "balanced" : "not balanced",
              waited / 1_000_000_000);
          return even ? 0 : 1;
        }
        Thread.sleep(POLL_INTERVAL.toMillis());
      }
    }
  }

  private static Balance check(PlacementClient placement) {
    List<Long> up = placement.listStores().join().stream()
        .filter(store -> store.getStore().getState() == StoreState.UP)
        .map(store -> store.getStore().getStoreId())
        .toList();
    List<Located> regions = new ArrayList<>();
    Bytes from = Bytes.EMPTY;
    boolean more = true;
    while (more) {
      RegionListing page = placement.lookup(KeyRange.of(from, Bytes.EMPTY), 0).join();
      regions.addAll(page.regions());
      more = page.more() && !page.regions().isEmpty();
      if (more) {
        from = page.regions().get(page.regions().size() - 1).region().range().end();
      }
    }
    return Balance.of(up, regions);
  }
}
