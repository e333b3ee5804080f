package io.quorate.cli.option;

import io.quorate.cli.text.RawText;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/**
 * Reads a password from the command line, the environment or the terminal. Runs on the main thread.
 */
public final class Passwords {
  /** The options that name a user. Each has its own variable: they log in to different clusters. */
  public enum Source {
    USER("--user", "QUORATE_PASSWORD"),
    TO_USER("--to-user", "QUORATE_TO_PASSWORD"),
    ETCD_USER("--etcd-user", "QUORATE_ETCD_PASSWORD");

    private final String option;
    private final String variable;

    Source(String option, String variable) {
      this.option = option;
      this.variable = variable;
    }
  }

  private static final int INPUT_BYTES_MAX = 64 << 10;

  private Passwords() {}

  /** Returns the name in {@code NAME[:PASSWORD]}. */
  public static String name(String user) {
    int colon = user.indexOf(':');
    return colon < 0 ? user : user.substring(0, colon);
  }

  /**
   * Returns the password in {@code NAME[:PASSWORD]}, or from the variable of its option, or prompts
   * for it.
   */
  public static String of(String user, Source source) {
    String given = System.getenv(source.variable);
    if (user.indexOf(':') >= 0) {
      return user.substring(user.indexOf(':') + 1);
    } else if (given != null) {
      return given;
    }
    return typed(
        "Password of " + source.option + " " + user + ": ",
        "set " + source.variable + ", or use " + source.option + " NAME:PASSWORD");
  }

  /**
   * Returns a new password. Unless it is given, prompts for it twice without echo, to detect typing
   * errors.
   */
  public static String chosen(String user, boolean fromStandardInput) {
    if (fromStandardInput) {
      if (user.indexOf(':') >= 0) {
        throw new IllegalArgumentException(
            "NAME:PASSWORD and --password-stdin cannot be used together");
      }
      return firstLine(System.in);
    }
    if (user.indexOf(':') >= 0) {
      return user.substring(user.indexOf(':') + 1);
    }
    String advice = "use NAME:PASSWORD, or --password-stdin";
    String first = typed("New password of " + user + ": ", advice);
    if (!first.equals(typed("Repeat the new password: ", advice))) {
      throw new IllegalArgumentException("the two passwords differ");
    }
    return first;
  }

  @SuppressWarnings("SystemConsoleNull") // Since Java 25 it is null again without a terminal.
  private static String typed(String prompt, String advice) {
    Console console = System.console();
    char[] typed = console == null ? null : console.readPassword("%s", prompt);
    if (typed == null) {
      throw new IllegalArgumentException("there is no terminal to enter a password: " + advice);
    }
    return new String(typed);
  }

  public static String firstLine(InputStream in) {
    String line;
    try {
      line = RawText.decode(in.readNBytes(INPUT_BYTES_MAX))
          .lines()
          .findFirst()
          .orElse("")
          .replaceFirst("^\ufeff", "");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (line.isEmpty() || !RawText.isUtf8(line)) {
      throw new IllegalArgumentException(
          "the first line of standard input must be a password in UTF-8");
    }
    return line;
  }
}
