package io.quorate.cli.etcd;

import io.quorate.cli.etcd.EtcdFlags.Effect;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.TypeConversionException;

/**
 * Turns a command line with etcd's settings into one of {@code quorate server run}. As in etcd, its YAML file replaces its flags and
 * variables. Otherwise flags come first, then the file of {@code --config}, then the variables. Not thread-safe; for a single use.
 */
public final class EtcdSettings {
  private static final String CONFIG_FILE = "config-file";
  private static final Pattern FLAG =
      Pattern.compile("--?([a-z][a-z0-9-]*)(?:=(.*))?", Pattern.DOTALL);

  /** Variables that Kubernetes sets for a service named etcd, and those of {@code quorate lock}. */
  private static final String NOT_SETTINGS =
      "ETCD_(.*_)?(SERVICE_HOST|SERVICE_PORT|PORT)(_.*)?|ETCD_LOCK_.*";

  private final CommandSpec command;
  private final Map<String, String> configured;
  private final Consumer<String> warn;
  private final List<String> others = new ArrayList<>();
  private final Map<String, String> options = new LinkedHashMap<>();

  /** Takes the values in the file of {@code --config} by the longest name of their option. */
  public EtcdSettings(CommandSpec command, Map<String, String> configured, Consumer<String> warn) {
    this.command = command;
    this.configured = configured;
    this.warn = warn;
  }

  /** Returns the name of the flag that a variable stands for; empty if it would not configure etcd. */
  public static Optional<String> flagOf(String variable) {
    return Optional.of(variable)
        .filter(name -> name.startsWith("ETCD_") && !name.matches(NOT_SETTINGS))
        .map(name -> name.substring("ETCD_".length()).toLowerCase(Locale.ROOT).replace('_', '-'));
  }

  /**
   * Returns the arguments with etcd's settings replaced by options.
   *
   * @throws IllegalArgumentException if a setting is refused
   */
  public List<String> translate(List<String> arguments, Map<String, String> environment) {
    Map<String, String> flags = extractFlags(arguments);
    Map<String, String> variables = new TreeMap<>(environment);
    variables.keySet().removeIf(variable -> flagOf(variable).isEmpty());
    String inEnvironment = Objects.requireNonNullElse(variables.remove("ETCD_CONFIG_FILE"), "");
    String file = Objects.requireNonNullElse(flags.remove(CONFIG_FILE), inEnvironment);
    if (file.isEmpty()) {
      flags.forEach((flag, value) -> options.putAll(optionsOf("--" + flag, flag, value)));
      variables.forEach((variable, value) -> flagOf(variable)
          .filter(flag -> !flags.containsKey(flag))
          .ifPresent(flag -> addUnlessSet(variable, flag, value)));
    } else {
      Stream.concat(flags.keySet().stream().map(flag -> "--" + flag), variables.keySet().stream())
          .forEach(setting ->
              warn.accept(setting + " has no effect: as in etcd, --config-file replaces it"));
      EtcdYaml.read(Path.of(file))
          .forEach((flag, value) -> addUnlessSet(flag + " in " + file, flag, value));
    }
    // An argument with @ is a file of further options.
    if (!isSet("data-dir") && others.stream().noneMatch(word -> word.startsWith("@"))) {
      options.put(
          "data-dir",
          options.getOrDefault("name", configured.getOrDefault("--name", "default")) + ".etcd");
    }
    shortenHeartbeat();
    List<String> translated = new ArrayList<>(others);
    options.forEach((name, value) -> translated.add("--" + name + "=" + value));
    return translated;
  }

  /** Reads etcd's flags as Go does: with one or two dashes, and the last of equal ones counts. */
  private Map<String, String> extractFlags(List<String> arguments) {
    Map<String, String> flags = new LinkedHashMap<>();
    Deque<String> words = new ArrayDeque<>(arguments);
    while (!words.isEmpty()) {
      String word = words.pop();
      Matcher flag = FLAG.matcher(word);
      String name = flag.matches() ? flag.group(1) : "";
      if (!name.equals(CONFIG_FILE) && !EtcdFlags.isKnown(name)) {
        others.add(word);
      } else if (flag.group(2) != null) {
        flags.put(name, flag.group(2));
      } else if (!words.isEmpty() && !FLAG.matcher(words.getFirst()).matches()) {
        flags.put(name, words.pop());
      } else if (name.equals(CONFIG_FILE) || EtcdFlags.needsValue(name)) {
        throw new IllegalArgumentException(word + " needs a value");
      } else {
        flags.put(name, "true");
      }
    }
    return flags;
  }

  private void addUnlessSet(String source, String flag, String value) {
    optionsOf(source, flag, value).forEach((name, translated) -> {
      if (isSet(name)) {
        warn.accept(source + " has no effect: --" + name + " is set");
      } else {
        options.put(name, translated);
      }
    });
  }

  private boolean isSet(String name) {
    OptionSpec option = command.findOption("--" + name);
    List<String> names = List.of(option.names());
    return options.containsKey(name)
        || configured.containsKey(option.longestName())
        || others.stream().anyMatch(word -> names.contains(word.split("=", 2)[0]));
  }

  /** etcd's default heartbeat is half of a server's, and allows shorter election timeouts. */
  private void shortenHeartbeat() {
    if (!isSet("raft-heartbeat")
        && options.getOrDefault("election-timeout", "").matches("\\d{3}ms")) {
      options.put("raft-heartbeat", "100ms");
    }
  }

  /** @param source names the setting as the user has written it */
  private Map<String, String> optionsOf(String source, String flag, String value) {
    Effect effect;
    try {
      effect = EtcdFlags.translate(flag, value);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(source + " " + e.getMessage(), e);
    } catch (TypeConversionException e) {
      throw new IllegalArgumentException(source + " is invalid: " + e.getMessage(), e);
    }
    if (effect.options().keySet().stream()
        .anyMatch(name -> command.findOption("--" + name) == null)) {
      effect = Effect.IGNORED;
    }
    if (!effect.warning().isEmpty()) {
      warn.accept(source + " " + effect.warning());
    }
    return effect.options();
  }
}
