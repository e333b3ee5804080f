package io.quorate.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Loads the library in separate processes, because a JVM loads it only once. */
class NativeLibraryIT {
  @TempDir
  private Path directory;

  private Path temporary;
  private Path database;

  /** Loads the library and prints {@code loaded}. With a second argument, waits to be killed. */
  static final class Loader {
    private Loader() {}

    public static void main(String[] arguments) throws InterruptedException {
      NativeLibrary.load(Path.of(arguments[0]));
      System.out.println("loaded");
      if (arguments.length > 1) {
        Thread.currentThread().join();
      }
    }
  }

  @BeforeEach
  void makeDirectories() throws IOException {
    temporary = Files.createDirectory(directory.resolve("tmp"));
    database = Files.createDirectory(directory.resolve("db"));
  }

  private Process start(List<String> options, String... more) throws IOException {
    List<String> line = new ArrayList<>();
    line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    line.addAll(List.of("-XX:+UseSerialGC", "-Xmx64m", "-Djava.io.tmpdir=" + temporary));
    line.add("--enable-native-access=ALL-UNNAMED");
    line.addAll(options);
    line.addAll(List.of("-cp", System.getProperty("java.class.path"), Loader.class.getName()));
    line.add(database.toString());
    line.addAll(List.of(more));
    return new ProcessBuilder(line).redirectErrorStream(true).start();
  }

  private static void assertLoaded(Process process) throws Exception {
    String message = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(message).isZero();
    assertThat(message).endsWith("loaded\n");
  }

  private static List<Path> files(Path under) throws IOException {
    try (Stream<Path> all = Files.walk(under)) {
      return all.filter(file -> !file.toString().contains("hsperfdata"))
          .filter(Files::isRegularFile)
          .toList();
    }
  }

  @Test
  void processesThatStartTogetherShareOneFile() throws Exception {
    Path kept = directory.resolve("kept/here");
    List<String> options = List.of("-D" + NativeLibrary.DIRECTORY + "=" + kept);
    List<Process> together = List.of(start(options), start(options), start(options));
    for (Process process : together) {
      assertLoaded(process);
    }
    assertThat(files(kept)).hasSize(1);
    Path file = files(kept).get(0);
    FileTime created = Files.getLastModifiedTime(file);
    assertLoaded(start(options));
    assertThat(Files.getLastModifiedTime(file)).isEqualTo(created);
    assertThat(files(temporary)).isEmpty();
    assertThat(files(database)).isEmpty();

    // An incomplete file from a failed disk must be replaced.
    Files.write(file, new byte[10]);
    assertLoaded(start(options));
    assertThat(files(kept)).hasSize(1);
    assertThat(Files.size(file)).isGreaterThan(1 << 20);
  }

  @Test
  void aKilledProcessLeavesNoCopy() throws Exception {
    // A file in place of the directory makes it unusable, for root too.
    Path unusable = Files.writeString(directory.resolve("file"), "");
    Process process = start(List.of("-D" + NativeLibrary.DIRECTORY + "=" + unusable), "wait");
    try {
      assertThat(process.inputReader().readLine()).isEqualTo("loaded");
    } finally {
      process.destroyForcibly();
    }
    process.waitFor();
    assertThat(files(temporary)).isEmpty();
    assertThat(files(database)).isEmpty();
  }
}
