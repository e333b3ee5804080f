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
import picocli.CommandLine.TypeConversionException;

/**
 * Turns a command line with etcd's settings into one of {@code quorate server run}. As in etcd, its
 * YAML file replaces its flags and variables. Otherwise flags come first, then the file of
 * {@code --config}, then the variables. Not thread-safe; for a single use.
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
  private final Map<String, Effect.ReplacedBy> replaceable = new LinkedHashMap<>();

  /**
   * Takes the values in the file of {@code --config} by the longest name of their option, or by the
   * name of etcd's flag.
   */
  public EtcdSettings(CommandSpec command, Map<String, String> configured, Consumer<String> warn) {
    this.command = command;
    this.configured = configured;
    this.warn = warn;
  }

  /**
   * Returns the name of the flag that a variable stands for; empty if it would not configure etcd.
   */
  public static Optional<String> flagOf(String variable) {
    return Optional.of(variable)
        .filter(name -> name.startsWith("ETCD_") && !name.matches(NOT_SETTINGS))
        .map(name -> name.substring("ETCD_".length()).toLowerCase(Locale.ROOT).replace('_', '-'));
  }

  /** Returns whether this is the name of a setting of etcd, without dashes. */
  public static boolean isKnown(String name) {
    return EtcdFlags.isKnown(name);
  }

  /** Returns whether etcd refuses callers because of this setting. */
  public static boolean restrictsAccess(String name, String value) {
    return EtcdFlags.restrictsAccess(name, value);
  }

  /**
   * Returns what to do instead of using a setting that no server applies; empty for any other name.
   */
  public static Optional<String> advice(String name) {
    if (!isKnown(name) || EtcdFlags.needsValue(name)) {
      return Optional.empty();
    }
    Effect effect = EtcdFlags.translate(name, "any");
    if (effect instanceof Effect.Harmless harmless) {
      return Optional.of("remove it, " + harmless.reason());
    }
    if (effect instanceof Effect.ReplacedBy replaced) {
      return Optional.of(replaced.advice());
    }
    return effect instanceof Effect.Refused refused
        ? Optional.of(refused.advice())
        : Optional.empty();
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
      flags.forEach((flag, value) -> option("--" + flag, flag, value)
          .ifPresent(applied -> options.put(applied.option(), applied.value())));
      addConfigured();
      variables.forEach((variable, value) -> flagOf(variable)
          .filter(flag -> !flags.containsKey(flag))
          .ifPresent(flag -> addVariable(variable, flag, value)));
    } else {
      Stream.concat(flags.keySet().stream().map(flag -> "--" + flag), variables.keySet().stream())
          .forEach(setting -> warnOfNoEffect(setting, "as in etcd, --config-file replaces it"));
      addConfigured();
      EtcdYaml.read(Path.of(file))
          .forEach(entry -> addUnlessSet(entry.key() + " in " + file, entry.flag(), entry.value()));
    }
    replaceable.forEach(this::requireReplacement);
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

  /**
   * The server's own options in the file are its defaults already. They are added only if the table
   * changes their values.
   */
  private void addConfigured() {
    new TreeMap<>(configured).forEach((name, value) -> {
      String flag = name.substring("--".length());
      String source = flag + " in the file of --config";
      if (command.findOption(name) == null) {
        addUnlessSet(source, flag, value);
      } else if (isKnown(flag)
          && effect(source, flag, value) instanceof Effect.Applied applied
          && !applied.value().equals(value)
          && !isOnCommandLine(applied.option())) {
        options.put(applied.option(), applied.value());
      }
    });
  }

  /** Images and charts keep their own variables under etcd's prefix. */
  private void addVariable(String variable, String flag, String value) {
    if (isKnown(flag)) {
      addUnlessSet(variable, flag, value);
    } else if (!value.isEmpty()) {
      warnOfNoEffect(variable, "it is no setting of etcd");
    }
  }

  private void addUnlessSet(String source, String flag, String value) {
    option(source, flag, value).ifPresent(applied -> {
      if (!isSet(applied.option())) {
        options.put(applied.option(), applied.value());
      } else if (!applied.value().equals(options.get(applied.option()))) {
        warnOfNoEffect(source, "--" + applied.option() + " is set");
      }
    });
  }

  private void requireReplacement(String source, Effect.ReplacedBy effect) {
    if (!isSet(effect.option())) {
      throw unsupported(source, effect.advice());
    }
    warnOfNoEffect(source, "--" + effect.option() + " is set");
  }

  private boolean isSet(String name) {
    return isOnCommandLine(name)
        || configured.containsKey(command.findOption("--" + name).longestName());
  }

  private boolean isOnCommandLine(String name) {
    List<String> names = List.of(command.findOption("--" + name).names());
    return options.containsKey(name)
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
  private Optional<Effect.Applied> option(String source, String flag, String value) {
    Effect effect = effect(source, flag, value);
    if (effect instanceof Effect.Refused refused) {
      throw unsupported(source, refused.advice());
    }
    if (effect instanceof Effect.Harmless harmless) {
      warnOfNoEffect(source, harmless.reason());
    } else if (effect instanceof Effect.ReplacedBy replaced) {
      replaceable.put(source, replaced);
    }
    return effect instanceof Effect.Applied applied ? Optional.of(applied) : Optional.empty();
  }

  private static Effect effect(String source, String flag, String value) {
    try {
      return EtcdFlags.translate(flag, value);
    } catch (TypeConversionException e) {
      throw new IllegalArgumentException(source + " is invalid: " + e.getMessage(), e);
    }
  }

  private void warnOfNoEffect(String source, String reason) {
    warn.accept(source + " has no effect: " + reason);
  }

  private static IllegalArgumentException unsupported(String source, String advice) {
    return new IllegalArgumentException(source + " is not supported: " + advice);
  }
}
