package io.quorate.bench.ycsb;

import io.quorate.cli.text.ConfigLine;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/**
 * A valid value of a YCSB property, as the user has given it.
 *
 * @param origin the option, or the file and its line
 */
record Setting(String name, String value, String origin) {
  private static final int FILE_BYTES_MAX = 1 << 20;
  private static final String LINE = ", line ";

  /** @throws IllegalArgumentException if the value is not valid */
  static Setting of(String name, Supplier<String> value, String origin) {
    try {
      return new Setting(name, YcsbProperties.checked(name, value.get()), origin);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(origin + ": " + e.getMessage(), e);
    }
  }

  /**
   * Reads a workload file. Its syntax is that of a server's configuration file.
   *
   * @throws IllegalArgumentException if it cannot be read, is empty, or has an invalid value
   */
  static List<Setting> read(Path file) {
    byte[] content;
    try (InputStream in = new FileInputStream(file.toFile())) {
      content = in.readNBytes(FILE_BYTES_MAX + 1);
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot read the workload file " + e.getMessage(), e);
    }
    if (content.length > FILE_BYTES_MAX) {
      throw new IllegalArgumentException(file + " is larger than 1 MiB: it is no workload file");
    }
    List<Setting> settings = ConfigLine.parse(content).stream()
        .map(line ->
            of(line.name(), () -> line.value(/* list= */ false), file + LINE + line.number()))
        .toList();
    if (settings.isEmpty()) {
      throw new IllegalArgumentException(file + " sets no property");
    }
    return settings;
  }

  boolean isFromFile() {
    return origin.contains(LINE);
  }

  /** Returns the exception that refuses this setting. */
  IllegalArgumentException refusal(String reason) {
    return new IllegalArgumentException(origin + ": '" + name + "' " + reason);
  }
}
