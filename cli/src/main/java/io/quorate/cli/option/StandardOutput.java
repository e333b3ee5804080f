package io.quorate.cli.option;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The standard output of this process, which can say whether printed text has reached its
 * destination.
 */
public final class StandardOutput extends PrintWriter {
  private static final int TYPE_BITS = 0170000;
  private static final int PIPE = 0010000;
  private static final int CHARACTER_DEVICE = 0020000;
  private static final int REGULAR_FILE = 0100000;

  public StandardOutput() {
    super(System.out, true, UTF_8);
  }

  /**
   * Returns whether a writer prints to a terminal. {@link System#console()} does not say this: it
   * depends on the standard input, and on the version of Java.
   */
  public static boolean isTerminal(PrintWriter out) {
    return out instanceof StandardOutput && type() == CHARACTER_DEVICE;
  }

  /** Writes bytes unchanged. */
  void writeBytes(byte[] bytes) {
    flush();
    System.out.write(bytes, 0, bytes.length);
  }

  /**
   * Syncs the output if it is a file. Returns false while it is a pipe with text that its reader
   * has not taken.
   */
  public boolean settle() throws IOException {
    int type = type();
    if (type == REGULAR_FILE) {
      FileDescriptor.out.sync();
    }
    return type != PIPE || Pipe.UNREAD.available() == 0;
  }

  private static int type() {
    try {
      return (Integer) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode") & TYPE_BITS;
    } catch (IOException | UnsupportedOperationException e) {
      // The system does not say what the output is.
      return 0;
    }
  }

  /**
   * Never closed, which would close the output. On Linux, both ends of a pipe report its unread
   * bytes.
   */
  private static final class Pipe {
    static final InputStream UNREAD = new FileInputStream(FileDescriptor.out);
  }
}
