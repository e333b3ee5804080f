package io.quorate.cli.option;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.cli.exit.CommandFailedException;
import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.Failure;
import io.quorate.model.Bytes;
import java.io.PrintWriter;
import java.util.function.Consumer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Prints the result of a command as text or as one line of JSON. Filled in by picocli. */
public final class Output {
  public static final Failure FAILED = new Failure(
      "cannot write to standard output: its reader has ended, or the disk is full",
      ExitCode.OUTPUT_FAILED);

  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Option(names = "--json", description = "Print the result as one line of JSON.")
  private boolean json;

  /** Prints one of the two forms. Ends the command if the output cannot be written. */
  public void print(Object forPrograms, Consumer<PrintWriter> plainText) {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(text(forPrograms));
    } else {
      plainText.accept(out);
    }
    requireWritten(out);
  }

  /**
   * Prints bytes unchanged. A writer other than the standard output receives them as UTF-8 text.
   */
  public static void printBytes(PrintWriter out, Bytes bytes) {
    if (out instanceof StandardOutput standard) {
      standard.writeBytes(bytes.unsafeArray());
    } else {
      out.print(bytes.toUtf8());
    }
  }

  /** Flushes the output. A {@link PrintWriter} reports failures in no other way. */
  public static void requireWritten(PrintWriter out) {
    if (out.checkError()) {
      throw new CommandFailedException(FAILED);
    }
  }

  public boolean isJson() {
    return json;
  }

  public PrintWriter writer() {
    return spec.commandLine().getOut();
  }

  /** Returns a value as JSON. */
  public static String text(Object value) {
    try {
      return Json.MAPPER.writeValueAsString(value);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Loaded on first use: most commands print no JSON. */
  private static final class Json {
    static final ObjectMapper MAPPER = new ObjectMapper();
  }
}
