package io.quorate.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JavaCommandTest {
  private static final int ENDED_BY_SIGTERM = 143;

  /** Prints its pid, and waits for input. */
  public static final class Child {
    private Child() {}

    public static void main(String[] arguments) throws IOException {
      System.out.println(ProcessHandle.current().pid());
      System.out.println(System.in.read());
    }
  }

  @Test
  void withoutSetsidAJvmSurvivesTheSignalsOfItsTerminal(@TempDir Path directory) throws Exception {
    List<String> line = new JavaCommand(JavaCommand.detach(directory.resolve("setsid")))
        .quorate(List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            System.getProperty("java.class.path"),
            Child.class.getName()));
    Process child = new ProcessBuilder(line).start();
    try {
      String pid = Long.toString(child.pid());
      assertThat(child.inputReader().readLine()).isEqualTo(pid);
      for (String signal : List.of("INT", "HUP", "TSTP", "TERM")) {
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + signal + " " + pid)
                .start()
                .waitFor())
            .isZero();
      }
      assertThat(child.waitFor(1, TimeUnit.MINUTES)).isTrue();
      assertThat(child.exitValue()).isEqualTo(ENDED_BY_SIGTERM);
    } finally {
      child.destroyForcibly();
    }
  }
}
