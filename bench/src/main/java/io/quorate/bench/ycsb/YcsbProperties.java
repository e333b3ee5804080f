package io.quorate.bench.ycsb;

import io.quorate.cli.Suggestions;
import io.quorate.cli.option.ConnectionOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The properties of YCSB 0.17.0 and of Quorate's bindings, with their valid values. YCSB itself
 * ignores an unknown name, and reads many wrong values as a default. Stateless.
 */
final class YcsbProperties {
  static final String CORE_WORKLOAD = "site.ycsb.workloads.CoreWorkload";
  static final String TEXT_EXPORTER = "site.ycsb.measurements.exporter.TextMeasurementsExporter";
  static final String JSON_EXPORTER =
      "site.ycsb.measurements.exporter.JSONArrayMeasurementsExporter";

  /** The properties that apply only to a run with threads. */
  static final List<String> OF_YCSB_CLIENT = List.of(
      "core_workload_insertion_retry_limit",
      "core_workload_insertion_retry_interval",
      "reportlatencyforeacherror",
      "latencytrackederrors",
      "spin.sleep",
      "measurement.interval",
      "measurement.trackjvm",
      "measurement.histogram.verbose",
      "measurement.raw.output_file",
      "measurement.raw.no_summary",
      "histogram.buckets",
      "timeseries.granularity",
      "hdrhistogram.fileoutput",
      "hdrhistogram.output.path");

  private static final String DECIMAL = "(\\d+\\.?\\d*|\\.\\d+)([eE]-?\\d{1,2})?";
  private static final Map<String, Rule> RULES = rules();

  /** @param anyCase whether the value is converted to lower case */
  private record Rule(String expected, boolean anyCase, Predicate<String> accepts) {}

  private YcsbProperties() {}

  private static Map<String, Rule> rules() {
    Map<String, Rule> rules = new HashMap<>();
    add(rules, whole(1), "recordcount insertcount threadcount fieldcount status.interval");
    add(rules, whole(1), "minscanlength maxscanlength histogram.buckets timeseries.granularity");
    add(rules, whole(0), "operationcount insertstart target maxexecutiontime zeropadding");
    add(rules, whole(0), "fieldlength minfieldlength");
    add(rules, whole(0), "core_workload_insertion_retry_limit");
    add(rules, whole(0), "core_workload_insertion_retry_interval");
    // YCSB uses the proportions as weights, so they need not add up to 1.
    Rule weight = new Rule("a number such as 0.5", false, text -> text.matches(DECIMAL));
    YcsbWorkload.PROPORTIONS.forEach(name -> rules.put(name, weight));
    add(rules, weight, "exponential.frac");
    add(rules, upTo(1), "hotspotdatafraction hotspotopnfraction");
    add(rules, upTo(100), "exponential.percentile");
    Rule flag = oneOf("true false");
    add(rules, flag, "readallfields writeallfields dataintegrity status dotransactions");
    add(rules, flag, "reportlatencyforeacherror spin.sleep hdrhistogram.fileoutput");
    add(rules, flag, "measurement.trackjvm measurement.histogram.verbose");
    add(rules, flag, "measurement.raw.no_summary");
    add(rules, flag, UpdateRule.CONDITIONAL_PROPERTY);
    add(
        rules,
        oneOf("uniform zipfian latest hotspot sequential exponential"),
        "requestdistribution");
    add(rules, oneOf("constant uniform zipfian histogram"), "fieldlengthdistribution");
    add(rules, oneOf("uniform zipfian"), "scanlengthdistribution");
    add(rules, oneOf("hashed ordered"), "insertorder");
    add(rules, oneOf("op intended both"), "measurement.interval");
    add(
        rules,
        oneOf("hdrhistogram histogram timeseries raw hdrhistogram+histogram hdrhistogram+raw"),
        "measurementtype");
    Predicate<String> percentile = upTo(100).accepts();
    add(
        rules,
        new Rule(
            "a list such as 50,99,99.9",
            false,
            text -> Stream.of(text.split(",", -1)).map(String::strip).allMatch(percentile)),
        "hdrhistogram.percentiles");
    Rule text = new Rule("a text", false, value -> !value.isEmpty());
    add(rules, text, "workload db table label exporter exportfile fieldlengthhistogram");
    add(rules, text, "latencytrackederrors hdrhistogram.output.path measurement.raw.output_file");
    add(rules, text, EtcdYcsb.ENDPOINTS);
    Rule any = new Rule("a text", false, value -> true);
    add(rules, any, "fieldnameprefix");
    new ConnectionOptions().properties().keySet().forEach(name -> rules.put(name, any));
    rules.put(ConnectionOptions.NAMESPACE, any);
    return Map.copyOf(rules);
  }

  private static void add(Map<String, Rule> rules, Rule rule, String names) {
    Stream.of(names.split(" ")).forEach(name -> rules.put(name, rule));
  }

  private static Rule whole(int least) {
    return new Rule(
        "a whole number from " + least + " to " + Integer.MAX_VALUE + ", in digits only",
        false,
        text -> text.matches("\\d{1,18}")
            && Long.parseLong(text) >= least
            && Long.parseLong(text) <= Integer.MAX_VALUE);
  }

  private static Rule upTo(int greatest) {
    return new Rule(
        "a number from 0 to " + greatest,
        false,
        text -> text.matches(DECIMAL) && Double.parseDouble(text) <= greatest);
  }

  private static Rule oneOf(String words) {
    List<String> choices = List.of(words.split(" "));
    return new Rule("one of " + String.join(", ", choices), true, choices::contains);
  }

  /** Returns the property of which an unknown name is probably a misspelling. */
  static Optional<String> closest(String name) {
    // Suggestions reads an underscore as a dash.
    List<String> known =
        RULES.keySet().stream().map(each -> each.replace('_', '-')).sorted().toList();
    return Suggestions.closest(name, known).map(each -> each.replace('-', '_'));
  }

  static boolean isKnown(String name) {
    return RULES.containsKey(name);
  }

  /**
   * Returns a value as YCSB expects it. The value of an unknown property is returned unchanged.
   *
   * @throws IllegalArgumentException if the value is not valid
   */
  static String checked(String name, String value) {
    Rule rule = RULES.get(name);
    if (rule == null) {
      return value;
    }
    String plain = rule.anyCase() ? value.toLowerCase(Locale.ROOT) : value;
    if (!rule.accepts().test(plain)) {
      throw new IllegalArgumentException(
          name + " must be " + rule.expected() + ", not '" + value + "'");
    }
    // go-ycsb has a short name for it.
    if (name.equals("workload") && plain.equals("core")) {
      return CORE_WORKLOAD;
    }
    // Files for YCSB 0.15 and earlier name its former package.
    return name.equals("workload") || name.equals("exporter")
        ? plain.replaceFirst("^com\\.yahoo\\.ycsb\\.", "site.ycsb.")
        : plain;
  }
}
