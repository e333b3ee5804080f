package io.quorate.datamove.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Sets Linux's immutable attribute, which makes writes fail even to open files. Needs root. Blocks.
 */
final class ImmutableFiles {
  private ImmutableFiles() {}

  static boolean areSupportedIn(Path directory) throws InterruptedException {
    try {
      List<Path> probe = List.of(Files.createTempFile(directory, "immutable", ""));
      return chattr(List.of("+i"), probe) && chattr(List.of("-i"), probe);
    } catch (IOException noChattr) {
      return false;
    }
  }

  /** Lists the files below a directory that a running store changes meanwhile. */
  static List<Path> list(Path directory) {
    File[] entries = directory.toFile().listFiles();
    return Stream.of(entries == null ? new File[0] : entries)
        .sorted()
        .flatMap(entry ->
            entry.isDirectory() ? list(entry.toPath()).stream() : Stream.of(entry.toPath()))
        .toList();
  }

  /** Skips the files that no longer exist. */
  static void set(List<Path> files) throws IOException, InterruptedException {
    chattr(List.of("+i"), files);
  }

  static void clear(Path directory) throws IOException, InterruptedException {
    assertThat(chattr(List.of("-R", "-i"), List.of(directory)))
        .as("%s is writable again", directory)
        .isTrue();
  }

  private static boolean chattr(List<String> options, List<Path> files)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("chattr"));
    command.addAll(options);
    files.forEach(file -> command.add(file.toString()));
    return new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start()
            .waitFor()
        == 0;
  }
}
