package io.quorate.cli.text;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.util.Objects;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/** Decodes the text files of users: UTF-8, or UTF-16 with a byte order mark. Stateless. */
public final class TextFiles {
  /**
   * Replaces invalid bytes, so that a parser can name their line. No valid text has this surrogate
   * without its pair.
   */
  public static final char INVALID = '\udcff';

  private TextFiles() {}

  public static Reader reader(InputStream bytes) throws IOException {
    BOMInputStream in = BOMInputStream.builder()
        .setInputStream(bytes)
        .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
        .get();
    return new InputStreamReader(
        in,
        Charset.forName(Objects.requireNonNullElse(in.getBOMCharsetName(), "UTF-8"))
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPLACE)
            .replaceWith(String.valueOf(INVALID)));
  }
}
