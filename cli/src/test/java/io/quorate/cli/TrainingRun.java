package io.quorate.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.exit.ExitCode;
import io.quorate.embedded.FreePorts;
import io.quorate.file.Directories;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PipedReader;
import java.io.PipedWriter;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.List;

/** Loads the classes of servers and client commands. The build archives them for the processes that tests start. */
public final class TrainingRun {
  private static final PrintWriter ERR = new PrintWriter(System.err, true, UTF_8);

  private TrainingRun() {}

  /** The argument is a data directory, whose content is replaced. */
  public static void main(String[] arguments) {
    // Without an exit the server's threads would keep the JVM alive.
    try {
      train(Path.of(arguments[0]));
    } catch (IOException | RuntimeException | Error e) {
      e.printStackTrace();
      System.exit(ExitCode.FAILED);
    }
    System.exit(ExitCode.OK);
  }

  private static void train(Path directory) throws IOException {
    Logging.configure(List.of());
    Directories.delete(directory);
    execute("pd", "--help");
    execute("store", "--help");
    execute("bench", "rehearse", "--seconds=1");
    String server = "--pd=" + startServer(directory);
    execute("put", "key", "value", server);
    execute("status", server);
  }

  /** A timeout only leaves less class data. An unexpected exception, such as a missing class, fails the build. */
  private static void execute(String... arguments) {
    int exitCode = Quorate.execute(new PrintWriter(Writer.nullWriter()), ERR, arguments);
    if (exitCode == ExitCode.USAGE || exitCode > ExitCode.NOT_STARTED) {
      throw new IllegalStateException(List.of(arguments) + " exited with " + exitCode);
    }
  }

  /** Returns the address for clients when the server is ready. */
  private static String startServer(Path directory) throws IOException {
    List<String> addresses =
        FreePorts.take(3).stream().map(port -> "127.0.0.1:" + port).toList();
    PipedReader output = new PipedReader();
    PrintWriter out = new PrintWriter(new PipedWriter(output), true);
    Runnable server = () -> {
      try (out) {
        Quorate.execute(
            out,
            ERR,
            "server",
            "run",
            "--data-dir=" + directory,
            "--listen-client-urls=http://" + addresses.get(0),
            "--listen-peer-urls=http://" + addresses.get(1),
            "--listen-metrics-urls=http://" + addresses.get(2));
      }
    };
    new Thread(server, "server").start();
    if (new BufferedReader(output).lines().noneMatch(line -> line.endsWith("; ready"))) {
      throw new IllegalStateException("the server did not start");
    }
    return addresses.get(0);
  }
}
