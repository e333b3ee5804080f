package io.quorate.placement.settings;

import io.quorate.proto.SettingStatus;
import io.quorate.proto.SettingsRecord;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Decides the settings of the cluster from the recorded ones, the options of PD's voters, and
 * commands. No decision depends on which voter leads, except between options that differ. Pure.
 */
public record SettingsRule(SettingsRecord recorded) {
  /**
   * Returns the record after the options have taken effect, with the same version. An option sets a
   * value that nothing has set yet. It replaces the value of other options once no voter has that
   * one any more. It never replaces the value of a command.
   *
   * @param options of the voters that have reported theirs, the leader's first
   * @param complete whether all voters have. A silent one may still have the recorded value
   */
  public SettingsRecord withOptions(List<Map<String, String>> options, boolean complete) {
    Settings before = Settings.of(recorded.getValuesMap());
    Map<String, String> values = new TreeMap<>(recorded.getValuesMap());
    Set<String> decided = new HashSet<>(recorded.getCommandedList());
    for (String name : values.keySet()) {
      if (!complete
          || options.stream()
              .anyMatch(given ->
                  given.containsKey(name) && before.has(name, given.getOrDefault(name, "")))) {
        decided.add(name);
      }
    }
    for (Map<String, String> given : options) {
      Map<String, String> open = new TreeMap<>(given);
      open.keySet().removeAll(decided);
      // Together first, since one may need another. One that contradicts the others stays out.
      for (Set<String> names : Stream.concat(
              Stream.of(open.keySet()), open.keySet().stream().map(Set::of))
          .toList()) {
        Map<String, String> tried = new TreeMap<>(values);
        names.forEach(name -> tried.put(name, open.get(name)));
        if (!tried.equals(values) && Settings.ifValid(tried).isPresent()) {
          values = tried;
          decided.addAll(names);
        }
      }
    }
    return recorded.toBuilder().putAllValues(values).build();
  }

  /**
   * Returns the record after a command, with the same version.
   *
   * @throws IllegalArgumentException if the result is invalid
   */
  public SettingsRecord withCommand(Map<String, String> set, Collection<String> unset) {
    Map<String, String> values = new TreeMap<>(recorded.getValuesMap());
    Set<String> commanded = new TreeSet<>(recorded.getCommandedList());
    for (String name : unset) {
      if (!Settings.DEFAULTS.texts().containsKey(name)) {
        throw new IllegalArgumentException("no setting is named '" + name + "'");
      }
      values.remove(name);
      commanded.remove(name);
    }
    values.putAll(set);
    commanded.addAll(set.keySet());
    var _ = Settings.of(values);
    return SettingsRecord.newBuilder()
        .setVersion(recorded.getVersion())
        .putAllValues(values)
        .addAllCommanded(commanded)
        .build();
  }

  /** Returns every setting with its origin. */
  public List<SettingStatus> list() {
    return Settings.of(recorded.getValuesMap()).texts().entrySet().stream()
        .map(setting -> SettingStatus.newBuilder()
            .setName(setting.getKey())
            .setValue(setting.getValue())
            .setSource(
                recorded.getCommandedList().contains(setting.getKey())
                    ? SettingStatus.Source.COMMAND
                    : recorded.containsValues(setting.getKey())
                        ? SettingStatus.Source.OPTION
                        : SettingStatus.Source.DEFAULT)
            .build())
        .toList();
  }
}
