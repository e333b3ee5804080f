package io.quorate.cli.server;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/**
 * Options for the initial regions of a new cluster. Later starts ignore them. Filled in by picocli.
 */
public final class InitialRegionOptions {
  @Option(
      names = "--split-keys",
      split = ",",
      paramLabel = "KEY",
      description =
          "Split keys of the new cluster's regions (UTF-8, separated by commas). Default: one region.")
  private List<String> splitKeys = new ArrayList<>();

  @Option(
      names = "--split-even",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Instead of --split-keys: split YCSB's key range into N regions of about equal size. Default: 0 (disabled).")
  private int splitEven;

  @Option(
      names = "--key-prefix",
      paramLabel = "TEXT",
      defaultValue = "user",
      description = "Prefix of YCSB's keys, for --split-even. Default: ${DEFAULT-VALUE}.")
  private String keyPrefix = "user";

  @Option(
      names = {"--replicas", "--max-replicas"},
      paramLabel = "N",
      defaultValue = "3",
      description =
          "Number of replicas of each region. Fewer if there are fewer stores. Default: ${DEFAULT-VALUE}.")
  private int replicas;

  public InitialRegions initialRegions() {
    return new InitialRegions(splitKeys, splitEven, keyPrefix, replicas);
  }
}
