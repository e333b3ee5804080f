package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.region.command.LogCommands;
import io.quorate.region.command.RegionEntry;
import io.quorate.region.wire.Parsed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that a region has a branch for every kind of entry and request. Java 17 has no switch over
 * sealed types, and these released interfaces cannot gain an abstract method.
 */
class ExhaustiveDispatchTest {
  @Test
  void everyControlEntryIsApplied() throws IOException {
    assertThat(withoutBranch(RegionEntry.class, RegionStateMachine.class, "read instanceof "))
        .as("only commands are no control entries")
        .containsExactly(LogCommands.class);
  }

  @Test
  void everyRequestHasAPath() throws IOException {
    assertThat(withoutBranch(Parsed.class, AdmissionController.class, "parsed instanceof Parsed."))
        .isEmpty();
  }

  private static List<Class<?>> withoutBranch(Class<?> sealed, Class<?> dispatcher, String test)
      throws IOException {
    String source = Files.readString(
        Path.of("src/main/java", dispatcher.getName().replace('.', '/') + ".java"));
    return Stream.of(sealed.getPermittedSubclasses())
        .filter(kind -> !source.contains(test + kind.getSimpleName() + " "))
        .toList();
  }
}
