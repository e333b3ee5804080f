package io.quorate.cli;

import io.quorate.cli.etcd.EtcdSettings;
import io.quorate.cli.server.ServerRunCommand;
import io.quorate.cli.text.ConfigLine;
import io.quorate.cli.text.RawText;
import io.quorate.model.Bytes;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * Reads options from a file, as {@code name=value} with the names of the long options. The command
 * line has precedence over the file, and the file over the defaults. An unknown name is an error.
 * Not thread-safe.
 */
final class ConfigFile implements IDefaultValueProvider {
  static final String OPTION = "--config";
  private static final int FILE_BYTES_MAX = 16 << 20;
  private static final int PROBLEMS_SHOWN = 12;

  private final Path file;
  private final List<ConfigLine> lines;

  /** By the longest name of the option. A server also takes the settings of etcd. */
  private final Map<String, Value> values = new HashMap<>();

  private record Value(int line, String text) {}

  private ConfigFile(Path file, List<ConfigLine> lines) {
    this.file = file;
    this.lines = lines;
  }

  /**
   * Reads the file that the arguments name, if any.
   *
   * @throws IllegalArgumentException if it cannot be read
   */
  static Optional<ConfigFile> named(List<String> arguments) {
    return path(arguments).map(ConfigFile::read);
  }

  private static Optional<Path> path(List<String> arguments) {
    for (int i = 0; i < arguments.size(); i++) {
      String argument = arguments.get(i);
      if (argument.startsWith(OPTION + "=")) {
        return Optional.of(Path.of(argument.substring(OPTION.length() + 1)));
      }
      if (argument.equals(OPTION) && i + 1 < arguments.size()) {
        return Optional.of(Path.of(arguments.get(i + 1)));
      }
    }
    return Optional.empty();
  }

  private static ConfigFile read(Path file) {
    try (InputStream in = new FileInputStream(file.toFile())) {
      byte[] content = in.readNBytes(FILE_BYTES_MAX + 1);
      if (content.length > FILE_BYTES_MAX) {
        throw new IOException("larger than 16 MiB");
      }
      return new ConfigFile(file, ConfigLine.parse(content));
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "config file " + file + " cannot be read: " + e.getMessage() + "; check --config", e);
    }
  }

  /**
   * Uses the file for the defaults of a command.
   *
   * @return warnings
   * @throws IllegalArgumentException with the number and the cause of each invalid line
   */
  List<String> applyTo(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    boolean likeEtcd = command.getCommand() instanceof ServerRunCommand;
    List<String> problems = new ArrayList<>();
    List<String> warnings = new ArrayList<>();
    for (ConfigLine line : lines) {
      try {
        if (likeEtcd
            && spec.findOption("--" + line.name()) == null
            && EtcdSettings.isKnown(line.name())) {
          add(line, "--" + line.name(), line.value(/* list= */ true), /* list= */ false);
        } else {
          add(line, option(line.name(), spec), warnings);
        }
      } catch (IllegalArgumentException e) {
        problems.add("line " + line.number() + ": " + e.getMessage());
      }
    }
    if (!problems.isEmpty()) {
      int shown = Math.min(problems.size(), PROBLEMS_SHOWN);
      throw new IllegalArgumentException("config file " + file + ", "
          + String.join("; ", problems.subList(0, shown))
          + (shown < problems.size() ? "; and " + (problems.size() - shown) + " more" : "")
          + " (see '" + spec.qualifiedName() + " --help')");
    }
    command.setDefaultValueProvider(this);
    return warnings;
  }

  private static OptionSpec option(String name, CommandSpec spec) {
    OptionSpec option = spec.optionsMap().get("--" + name);
    if (option != null) {
      return option;
    }
    String plain = name.toLowerCase(Locale.ROOT).replace('_', '-').replaceFirst("^(etcd-|-+)", "");
    Optional<String> etcd = EtcdNames.advice(plain, spec, "");
    if (etcd.isPresent()) {
      throw new IllegalArgumentException("'" + name + "' is an option of etcd: " + etcd.get());
    }
    List<String> names = spec.optionsMap().keySet().stream()
        .filter(known -> known.startsWith("--"))
        .map(known -> known.substring(2))
        .toList();
    throw new IllegalArgumentException("'" + Bytes.wrap(RawText.encode(name)) + "' is not an option"
        + Suggestions.closest(plain, names)
            .map(other -> ": did you mean " + other + "?")
            .orElse(""));
  }

  private void add(ConfigLine line, OptionSpec option, List<String> warnings) {
    boolean list = option.isMultiValue() || option.paramLabel().endsWith(",…");
    String text = option.type() == Path.class ? path(line, warnings) : line.value(list);
    add(line, option.longestName(), text, list);
  }

  private void add(ConfigLine line, String name, String text, boolean list) {
    Value earlier = values.get(name);
    if (earlier == null || (list && earlier.text().isEmpty())) {
      values.put(name, new Value(line.number(), text));
    } else if (!earlier.text().equals(text)) {
      if (!list) {
        throw new IllegalArgumentException("'" + line.name() + "' has another value in line "
            + earlier.line() + ": remove one of the lines");
      }
      if (!text.isEmpty()) {
        values.put(name, new Value(earlier.line(), earlier.text() + "," + text));
      }
    }
  }

  /**
   * Earlier versions took a path literally. If such a file or directory is in use, it stays in use.
   */
  private String path(ConfigLine line, List<String> warnings) {
    String literal = line.literalValue();
    boolean inUse = isInUse(literal);
    String value;
    try {
      value = line.value(/* list= */ false);
    } catch (IllegalArgumentException e) {
      if (!inUse) {
        throw e;
      }
      value = "";
    }
    if (value.equals("~") || value.startsWith("~/")) {
      String owner = System.getenv("HOME");
      value = (owner == null || owner.isEmpty() ? System.getProperty("user.home") : owner)
          + value.substring(1);
    }
    if (inUse && (value.isEmpty() || !value.equals(literal))) {
      warnings.add("config file " + file + ", line " + line.number() + ": using '"
          + Path.of(literal).toAbsolutePath()
          + "', which holds data; stop the process and rename it"
          + (value.isEmpty() ? "" : " to '" + value + "'"));
      return literal;
    }
    if (value.isEmpty()) {
      throw new IllegalArgumentException("'" + line.name() + "' has no value: set a path");
    }
    return value;
  }

  private static boolean isInUse(String literal) {
    if (literal.isEmpty()) {
      return Files.exists(Path.of("db", "CURRENT"));
    }
    File existing = new File(literal);
    String[] content = existing.list();
    return existing.isFile() || (content != null && content.length > 0);
  }

  /** Returns the values by the longest name of their option, after {@link #applyTo}. */
  Map<String, String> values() {
    Map<String, String> texts = new HashMap<>();
    values.forEach((name, value) -> texts.put(name, value.text()));
    return texts;
  }

  /**
   * Returns the place of a rejected value as the start of a message, if the value is from this
   * file.
   */
  Optional<String> origin(ParameterException failure) {
    if (failure.getArgSpec() instanceof OptionSpec option && failure.getValue() != null) {
      return Optional.ofNullable(values.get(option.longestName()))
          .filter(value -> value.text().contains(failure.getValue()))
          .map(value -> "config file " + file + ", line " + value.line() + ": ");
    }
    return Optional.empty();
  }

  @Override
  public @Nullable String defaultValue(ArgSpec argument) {
    Value value = argument instanceof OptionSpec option ? values.get(option.longestName()) : null;
    return value == null ? null : value.text();
  }
}
