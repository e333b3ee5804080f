package io.quorate.cli.text;

import io.quorate.model.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Carries arbitrary bytes in strings. A byte that is not part of a UTF-8 sequence becomes an
 * unpaired surrogate from U+DC80 to U+DCFF, as in Python's PEP 383. Stateless.
 */
public final class RawText {
  private static final int ESCAPE = 0xdc00;
  private static final char REPLACEMENT = '\ufffd';

  private RawText() {}

  /** Decodes UTF-8 without losing a byte. */
  public static String decode(byte[] bytes) {
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer out = CharBuffer.allocate(bytes.length);
    while (decoder.decode(in, out, /* endOfInput= */ true).isError()) {
      out.put((char) (ESCAPE | Byte.toUnsignedInt(in.get())));
    }
    return out.flip().toString();
  }

  /** Reverses {@link #decode}. */
  public static byte[] encode(String text) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
    for (int at = 0; at < text.length(); ) {
      int point = text.codePointAt(at);
      if (point < 0x80 || isEscape(point)) {
        bytes.write(point & 0xff);
      } else {
        bytes.writeBytes(Character.toString(point).getBytes(StandardCharsets.UTF_8));
      }
      at += Character.charCount(point);
    }
    return bytes.toByteArray();
  }

  /** Returns whether the bytes of a text are valid UTF-8. */
  public static boolean isUtf8(String text) {
    return text.codePoints().noneMatch(RawText::isEscape);
  }

  /**
   * Checks that the JVM can pass a text to another program.
   *
   * @throws IllegalArgumentException if it would replace characters
   */
  public static void requireLocale(String text) {
    Charset locale = Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"));
    if (!locale.newEncoder().canEncode(text)) {
      throw new IllegalArgumentException("'" + Bytes.wrap(encode(text))
          + "' is not valid in the encoding of the locale, " + locale + ": change LC_ALL");
    }
  }

  private static boolean isEscape(int point) {
    return point >= (ESCAPE | 0x80) && point <= (ESCAPE | 0xff);
  }

  /**
   * Returns the arguments of this process with the bytes that the JVM could not decode in the
   * current locale.
   *
   * @throws IllegalArgumentException if bytes are lost and the system does not provide them
   */
  public static String[] ofProcessArguments(String[] decoded) {
    if (String.join("", decoded).indexOf(REPLACEMENT) < 0) {
      return decoded;
    }
    byte[] commandLine;
    try {
      commandLine = Files.readAllBytes(Path.of("/proc/self/cmdline"));
    } catch (IOException notLinux) {
      commandLine = new byte[0];
    }
    return restore(decoded, commandLine);
  }

  /**
   * Replaces the arguments that have lost bytes.
   *
   * @param commandLine all words of the process, each followed by a zero byte
   */
  public static String[] restore(String[] decoded, byte[] commandLine) {
    String[] words = decode(commandLine).split("\0", -1);
    int first = words.length - 1 - decoded.length;
    String[] restored = decoded.clone();
    for (int i = 0; i < decoded.length; i++) {
      if (decoded[i].indexOf(REPLACEMENT) < 0) {
        continue;
      }
      // The words differ from the arguments if the JVM has read those from a file.
      if (first < 0 || !ascii(words[first + i]).equals(ascii(decoded[i]))) {
        throw new IllegalArgumentException(
            "argument " + (i + 1)
                + " is not valid in the encoding of the locale: set LC_ALL to a UTF-8 locale, or use --hex");
      }
      restored[i] = words[first + i];
    }
    return restored;
  }

  private static String ascii(String text) {
    return text.replaceAll("\\P{ASCII}", "");
  }
}
