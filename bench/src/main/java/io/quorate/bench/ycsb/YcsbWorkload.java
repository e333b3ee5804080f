package io.quorate.bench.ycsb;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * YCSB's core workloads A to F, as defined in the folder {@code workloads} of the YCSB repository.
 */
public enum YcsbWorkload {
  A(
      "half reads, half updates",
      "zipfian",
      Map.of("readproportion", "0.5", "updateproportion", "0.5")),
  B(
      "95 % reads, 5 % updates",
      "zipfian", Map.of("readproportion", "0.95", "updateproportion", "0.05")),
  C("reads only", "zipfian", Map.of("readproportion", "1")),
  D(
      "95 % reads of the latest, 5 % inserts",
      "latest", Map.of("readproportion", "0.95", "insertproportion", "0.05")),
  E(
      "95 % short scans, 5 % inserts",
      "zipfian",
      Map.of("scanproportion", "0.95", "insertproportion", "0.05", "maxscanlength", "100")),
  F(
      "half reads, half read-modify-writes",
      "zipfian",
      Map.of("readproportion", "0.5", "readmodifywriteproportion", "0.5"));

  /** Those that insert come last, so that the others run on the loaded records. */
  static final List<YcsbWorkload> SEQUENCE = List.of(A, B, C, F, D, E);

  static final List<String> PROPORTIONS = List.of(
      "readproportion",
      "updateproportion",
      "insertproportion",
      "scanproportion",
      "readmodifywriteproportion");

  private final String meaning;
  private final String distribution;

  @SuppressWarnings("ImmutableEnumChecker") // Map.of is immutable
  private final Map<String, String> mix;

  YcsbWorkload(String meaning, String distribution, Map<String, String> mix) {
    this.meaning = meaning;
    this.distribution = distribution;
    this.mix = mix;
  }

  /**
   * Returns the workload with this letter.
   *
   * @throws IllegalArgumentException if there is none. The message lists the valid letters.
   */
  public static YcsbWorkload named(String letter) {
    return Arrays.stream(values())
        .filter(workload -> workload.name().equals(letter.toUpperCase(Locale.ROOT)))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException(
            "unknown YCSB workload '" + letter + "'; choose one of " + listing()));
  }

  /** Returns all workloads with their description, for help texts. */
  public static String listing() {
    return Arrays.stream(values())
        .map(workload -> workload.name().toLowerCase(Locale.ROOT) + " (" + workload.meaning + ")")
        .collect(Collectors.joining(", "));
  }

  /**
   * Returns the YCSB properties of this workload. Proportions that the workload does not define are
   * 0.
   */
  public Map<String, String> settings() {
    Map<String, String> properties = new HashMap<>();
    properties.put("requestdistribution", distribution);
    PROPORTIONS.forEach(name -> properties.put(name, "0"));
    properties.putAll(mix);
    return properties;
  }
}
