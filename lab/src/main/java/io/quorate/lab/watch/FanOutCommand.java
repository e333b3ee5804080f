package io.quorate.lab.watch;

import io.quorate.bench.setup.Measurement;
import io.quorate.cli.option.ConnectionOptions;
import io.quorate.client.watch.WatchOptions;
import io.quorate.model.Bytes;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code quorate bench watch}: measures the delivery of one writer's puts to many watchers. The
 * main thread waits.
 */
@Command(
    name = "watch",
    description = {
      "Writes keys under a prefix that many clients watch.",
      "Prints the time from put to event, events per second, CPU time per event, and the memory of an idle watcher.",
      "The next put starts when all watchers have received one of the concurrent puts."
    },
    mixinStandardHelpOptions = true)
public final class FanOutCommand implements Callable<Integer> {
  @Mixin
  private ConnectionOptions target = new ConnectionOptions();

  @Mixin
  private Measurement measurement = new Measurement();

  @Option(
      names = "--watchers",
      split = ",",
      defaultValue = "1,100,1000,10000",
      description = "Numbers of watchers, one run for each (default ${DEFAULT-VALUE}).")
  List<Integer> watchers = List.of();

  @Option(
      names = "--clients",
      defaultValue = "4",
      description =
          "Number of SDK clients or connections shared by the watchers (default ${DEFAULT-VALUE}).")
  int clients;

  @Option(
      names = "--in-flight",
      defaultValue = "1",
      description =
          "Maximum number of puts not yet received by all watchers (default ${DEFAULT-VALUE}).")
  int inFlight;

  @Option(
      names = "--value-bytes",
      defaultValue = "256",
      description = "Value size, at least 16 (default ${DEFAULT-VALUE}).")
  int valueBytes;

  @Option(
      names = "--stalled",
      defaultValue = "0",
      description =
          "Number of additional watchers that never consume their events (default ${DEFAULT-VALUE}).")
  int stalled;

  @Option(names = "--any-replica", description = "Serve watchers from any replica.")
  boolean anyReplica;

  @Option(
      names = "--etcd",
      split = ",",
      paramLabel = "ADDRESS",
      description =
          "Use etcd's API at these addresses instead of the SDK, with a stream for each watcher.")
  List<String> etcd = List.of();

  @Option(
      names = "--prefix",
      description = "Prefix of the keys key-000 to key-999 (default: a new one).")
  String prefix = "bench-watch/" + Long.toHexString(System.nanoTime()) + "/";

  @Override
  public Integer call() throws InterruptedException {
    if (valueBytes < FanOut.HEAD_BYTES || clients < 1 || inFlight < 1) {
      throw new IllegalArgumentException(
          "at least one client, one put and " + FanOut.HEAD_BYTES + " bytes of value");
    }
    if (anyReplica && !etcd.isEmpty()) {
      throw new IllegalArgumentException("--any-replica needs the SDK: omit it or --etcd");
    }
    for (int count : watchers) {
      FanOut.Parameters parameters =
          new FanOut.Parameters(count, stalled, inFlight, valueBytes, Bytes.utf8(prefix));
      try (WatchTarget opened = connect()) {
        FanOutResult result = new FanOut(opened, parameters, measurement.pids())
            .run(measurement.warmUp(), measurement.time());
        System.out.println(measurement.json() ? result.toJson() : result);
      }
    }
    return 0;
  }

  private WatchTarget connect() {
    return etcd.isEmpty()
        ? new SdkWatchTarget(
            target.open(),
            Stream.generate(target::open).limit(clients).toList(),
            anyReplica ? WatchOptions.DEFAULT.withAnyReplica() : WatchOptions.DEFAULT)
        : new EtcdWatchTarget(etcd, clients);
  }
}
