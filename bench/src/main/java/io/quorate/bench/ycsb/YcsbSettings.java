package io.quorate.bench.ycsb;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Stream;
import site.ycsb.workloads.CoreWorkload;

/** The properties of a run: those that the user has given, over the defaults. Immutable. */
final class YcsbSettings {
  /** YCSB's defaults, for the properties that this command reads itself. */
  private static final Map<String, String> YCSB_DEFAULTS = Map.ofEntries(
      Map.entry("workload", YcsbProperties.CORE_WORKLOAD),
      Map.entry("readproportion", CoreWorkload.READ_PROPORTION_PROPERTY_DEFAULT),
      Map.entry("updateproportion", CoreWorkload.UPDATE_PROPORTION_PROPERTY_DEFAULT),
      Map.entry("requestdistribution", CoreWorkload.REQUEST_DISTRIBUTION_PROPERTY_DEFAULT),
      Map.entry("fieldcount", CoreWorkload.FIELD_COUNT_PROPERTY_DEFAULT),
      Map.entry("fieldlength", CoreWorkload.FIELD_LENGTH_PROPERTY_DEFAULT),
      Map.entry("threadcount", "1"));

  private final Map<String, Setting> given = new TreeMap<>();
  private final Map<String, String> values = new TreeMap<>(YCSB_DEFAULTS);

  /**
   * @param defaults replace YCSB's defaults
   * @param settings a later one replaces an earlier one of the same name
   * @throws IllegalArgumentException if a name is misspelled, or if settings conflict
   */
  YcsbSettings(Map<String, String> defaults, List<Setting> settings) {
    values.putAll(defaults);
    for (Setting setting : settings) {
      given.put(setting.name(), setting);
      values.put(setting.name(), setting.value());
    }
    // Another binding may know further properties and workloads.
    if (find("db").isEmpty()) {
      unknown().forEach(YcsbSettings::refuseIfMisspelled);
      require("workload", YcsbProperties.CORE_WORKLOAD, "without --db");
    }
    if (text("workload", "").equals(YcsbProperties.CORE_WORKLOAD)) {
      checkCoreWorkload();
    }
  }

  /**
   * Returns the settings that neither YCSB nor the binding applies. Another binding may apply any.
   */
  List<Setting> unknown() {
    return given.values().stream()
        .filter(setting -> find("db").isEmpty() && !YcsbProperties.isKnown(setting.name()))
        .toList();
  }

  /** Public files have properties of other bindings and versions, so other unknown names pass. */
  private static void refuseIfMisspelled(Setting setting) {
    Optional<String> meant = YcsbProperties.closest(setting.name());
    if (meant.isPresent() || setting.name().startsWith("quorate.")) {
      throw setting.refusal("is not a property of YCSB's core workload or of this binding: "
          + meant.map(name -> "did you mean '" + name + "'?").orElse("correct or remove it"));
    }
  }

  YcsbSettings withMoreRecords(long records) {
    List<Setting> all = new ArrayList<>(given.values());
    all.add(new Setting(
        "recordcount", Long.toString(number("recordcount", 0) + records), "--workload"));
    return new YcsbSettings(values, all);
  }

  boolean isFromFile(String name) {
    Setting setting = given.get(name);
    return setting != null && setting.isFromFile();
  }

  String measurementType() {
    return text("measurementtype", "hdrhistogram");
  }

  boolean exportsText() {
    return text("exporter", YcsbProperties.TEXT_EXPORTER).equals(YcsbProperties.TEXT_EXPORTER);
  }

  private void checkCoreWorkload() {
    if (find("recordcount").isEmpty()) {
      throw new IllegalArgumentException(
          "the workload has no recordcount: add it, or give --records");
    }
    long start = number("insertstart", 0);
    if (start + Math.max(1, recordsToLoad()) > number("recordcount", 0)) {
      throw new IllegalArgumentException("insertstart + insertcount must not exceed recordcount,"
          + " which counts the records of all load machines");
    }
    if (YcsbWorkload.PROPORTIONS.stream().allMatch(name -> proportion(name) == 0)) {
      throw new IllegalArgumentException(
          "all proportions are 0: set one of " + String.join(", ", YcsbWorkload.PROPORTIONS));
    }
    if (number("minscanlength", 1) > number("maxscanlength", 1000)) {
      throw new IllegalArgumentException("minscanlength must not exceed maxscanlength");
    }
    if (text("fieldlengthdistribution", "").matches("uniform|zipfian")
        && number("minfieldlength", 1) > number("fieldlength", 0)) {
      throw new IllegalArgumentException("minfieldlength must not exceed fieldlength");
    }
    if (isSet("dataintegrity")) {
      require("fieldlengthdistribution", "constant", "with dataintegrity=true");
    }
  }

  /** Refuses any other value that the user has given for a property. */
  void require(String name, String value, String condition) {
    Setting setting = given.get(name);
    if (setting != null && !setting.value().equals(value)) {
      throw setting.refusal("must be " + value + " " + condition);
    }
  }

  /** Refuses a property if the user has given it. */
  void forbid(String name, String condition) {
    Setting setting = given.get(name);
    if (setting != null) {
      throw setting.refusal("cannot be applied " + condition);
    }
  }

  Optional<String> find(String name) {
    return Optional.ofNullable(values.get(name));
  }

  String text(String name, String otherwise) {
    return values.getOrDefault(name, otherwise);
  }

  long number(String name, long otherwise) {
    return find(name).map(Long::valueOf).orElse(otherwise);
  }

  boolean isSet(String name) {
    return text(name, "false").equals("true");
  }

  double proportion(String name) {
    return Double.parseDouble(text(name, "0"));
  }

  /** Returns the number of records that this machine loads. */
  long recordsToLoad() {
    return number("insertcount", number("recordcount", 0) - number("insertstart", 0));
  }

  /** Returns the percentiles of latency that the table shows. */
  List<Double> percentiles() {
    return Stream.of(text("hdrhistogram.percentiles", "50,99,99.9").split(","))
        .map(Double::valueOf)
        .toList();
  }

  Properties properties() {
    Properties properties = new Properties();
    values.forEach(properties::setProperty);
    return properties;
  }

  /**
   * Returns the properties for a page that may be published. Those of bindings are left out, since
   * they may contain passwords.
   */
  Map<String, String> publishable() {
    Map<String, String> shown = new HashMap<>(values);
    shown.keySet().removeAll(ofBindings().keySet());
    shown.keySet().removeAll(List.of("workload", "label", "dotransactions"));
    return shown;
  }

  /** Returns the properties that are not YCSB's own. */
  Map<String, String> ofBindings() {
    Map<String, String> others = new HashMap<>(values);
    others
        .keySet()
        .removeIf(name -> YcsbProperties.isKnown(name) && !name.matches("(quorate|etcd)\\..*"));
    return others;
  }
}
