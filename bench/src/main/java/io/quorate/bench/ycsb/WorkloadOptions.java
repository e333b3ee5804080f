package io.quorate.bench.ycsb;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that set YCSB's properties, also under YCSB's names. Filled in by picocli. */
final class WorkloadOptions {
  /** The defaults without a workload file. With one, YCSB's defaults apply. */
  private static final Map<String, String> WITHOUT_FILE = Map.of(
      "recordcount", "100000",
      "operationcount", "100000",
      "threadcount", "16",
      "fieldcount", "1",
      "fieldlength", "256");

  @Option(
      names = {"-P", "--workload-file"},
      paramLabel = "FILE",
      description =
          "YCSB workload file; repeatable. With it, the defaults are YCSB's: ten fields of 100 B, and one thread.")
  private List<Path> files = List.of();

  @Option(
      names = {"-p", "--property"},
      paramLabel = "NAME=VALUE",
      description = "YCSB property, which replaces that of a file; repeatable.")
  private Map<String, String> properties = Map.of();

  @Option(
      names = "--workload",
      paramLabel = "LETTER",
      description =
          "Operations of one of YCSB's workloads, a to f; or all: each in turn, after one load. Default without -P: a.")
  private @Nullable String letter;

  @Option(
      names = "--records",
      paramLabel = "N",
      description = "Number of records (recordcount). Default without -P: 100000.")
  private @Nullable String records;

  @Option(
      names = "--operations",
      paramLabel = "N",
      description =
          "Number of operations of the run (operationcount). 0: until --seconds have passed. Default without -P: 100000.")
  private @Nullable String operations;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "Maximum duration of the run (maxexecutiontime). Default: 0, no limit.")
  private @Nullable String seconds;

  @Option(
      names = {"-threads", "--threads"},
      paramLabel = "N",
      description = "Client threads (threadcount). Default without -P: 16.")
  private @Nullable String threads;

  @Option(
      names = {"-target", "--rate"},
      paramLabel = "N",
      description = "Operations per second (target). Default: 0, no limit.")
  private @Nullable String rate;

  @Option(
      names = "--field-bytes",
      paramLabel = "N",
      description =
          "Size of a field (fieldlength). Default without -P: 256, and a record has one field.")
  private @Nullable String fieldBytes;

  @Option(
      names = {"-l", "--label"},
      paramLabel = "TEXT",
      description = "Name of the run in charts (label).")
  private @Nullable String label;

  @Option(
      names = "--etcd",
      paramLabel = "HOST:PORT,…",
      description =
          "Use etcd's API at these addresses, of etcd or of Quorate, instead of the SDK (etcd.endpoints).")
  private @Nullable String etcd;

  @Option(
      names = {"-db", "--db"},
      paramLabel = "CLASS",
      description = "Another YCSB binding, to measure another system (db).")
  private @Nullable String binding;

  @Option(names = "--json", description = "Print YCSB's measurements as JSON (exporter).")
  private boolean json;

  @Option(
      names = "-s",
      hidden = true,
      description = "Accepted for YCSB's command lines. Progress is shown without it, too.")
  private boolean status;

  /**
   * Reads the files, and returns the settings of each run by its name, in the order of the runs.
   *
   * @param others the settings of further options
   */
  SequencedMap<String, YcsbSettings> runs(List<Setting> others) {
    SequencedMap<String, YcsbSettings> runs = new LinkedHashMap<>();
    if ("all".equalsIgnoreCase(letter)) {
      YcsbWorkload.SEQUENCE.forEach(each -> runs.put(each.name(), settings(each, others)));
    } else {
      YcsbWorkload chosen = letter == null ? YcsbWorkload.A : YcsbWorkload.named(letter);
      runs.put(name(chosen), settings(chosen, others));
    }
    return runs;
  }

  private YcsbSettings settings(YcsbWorkload chosen, List<Setting> others) {
    Map<String, String> defaults = new HashMap<>(files.isEmpty() ? WITHOUT_FILE : Map.of());
    if (files.isEmpty()) {
      defaults.putAll(chosen.settings());
    }
    List<Setting> settings = new ArrayList<>();
    files.forEach(file -> settings.addAll(Setting.read(file)));
    if (letter != null) {
      // Like every option, it replaces the values of the files.
      chosen
          .settings()
          .forEach((name, value) -> settings.add(new Setting(name, value, "--workload")));
    }
    Map<String, Setting> typed = new LinkedHashMap<>();
    properties.forEach((name, value) -> typed.put(name, Setting.of(name, () -> value, "-p")));
    for (Setting option : named(others)) {
      Setting property = typed.put(option.name(), option);
      if (property != null && !property.value().equals(option.value())) {
        throw property.refusal("contradicts " + option.origin() + ": give only one of them");
      }
    }
    settings.addAll(typed.values());
    return new YcsbSettings(defaults, settings);
  }

  private List<Setting> named(List<Setting> others) {
    List<Setting> named = new ArrayList<>(others);
    add(named, "recordcount", records, "--records");
    add(named, "operationcount", operations, "--operations");
    add(named, "maxexecutiontime", seconds, "--seconds");
    add(named, "threadcount", threads, "--threads");
    add(named, "target", rate, "--rate");
    add(named, "fieldlength", fieldBytes, "--field-bytes");
    add(named, "label", label, "--label");
    add(named, EtcdYcsb.ENDPOINTS, etcd, "--etcd");
    add(named, "db", binding, "--db");
    add(named, "exporter", json ? YcsbProperties.JSON_EXPORTER : null, "--json");
    add(named, "status", status ? "true" : null, "-s");
    return named;
  }

  private static void add(List<Setting> to, String name, @Nullable String value, String option) {
    if (value != null) {
      to.add(Setting.of(name, () -> value, option));
    }
  }

  /** Returns the letter of the workload, or else the names of its files. */
  private String name(YcsbWorkload chosen) {
    return letter != null || files.isEmpty()
        ? chosen.name()
        : files.stream()
            .map(file -> String.valueOf(file.getFileName()))
            .collect(Collectors.joining(", "));
  }
}
