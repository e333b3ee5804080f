package io.quorate.region.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.region.command.Command;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.RegionEntry;
import io.quorate.testing.Golden;
import io.quorate.testing.GoldenSample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Log entries and records of a region have the bytes that earlier builds wrote. */
class RegionFormatsTest {
  @TestFactory
  Stream<DynamicTest> formatsAreUnchanged() throws IOException {
    return Golden.tests(RegionSamples.all());
  }

  @Test
  void everyKindOfEntryAndCommandHasASample() throws Exception {
    Set<Class<?>> sampled = new HashSet<>();
    for (GoldenSample sample : RegionSamples.all()) {
      sampled.add(sample.value().getClass());
      if (sample.value() instanceof LogCommands entry) {
        entry.commands().forEach(logged -> sampled.add(logged.command().getClass()));
      }
    }
    assertThat(kinds()).isNotEmpty().isSubsetOf(sampled);
  }

  /** Searches the class files, since some of the interfaces are not sealed. */
  private static List<Class<?>> kinds() throws IOException, ClassNotFoundException {
    Path classes = Path.of("target/classes");
    List<Class<?>> kinds = new ArrayList<>();
    try (Stream<Path> files = Files.walk(classes.resolve("io/quorate/region/command"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String name = classes.relativize(file).toString().replaceFirst("\\.class$", "");
        Class<?> type = Class.forName(name.replace('/', '.'));
        if (!type.isInterface()
            && (Command.class.isAssignableFrom(type) || RegionEntry.class.isAssignableFrom(type))) {
          kinds.add(type);
        }
      }
    }
    return kinds;
  }
}
