package io.quorate.client.typed;

import io.quorate.model.Bytes;
import io.quorate.model.Protocol;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.zip.CRC32C;

/**
 * The position of a scan as text: {@code format ‖ revision ‖ key ‖ CRC-32C} in URL-safe Base64. The
 * checksum detects a truncated token, not a forged one.
 *
 * @param key stored key after which a scan continues
 */
record PageToken(long revision, Bytes key) {
  private static final byte FORMAT = 1;
  private static final int KEY_OFFSET = 1 + Long.BYTES;
  private static final int OVERHEAD_BYTES = KEY_OFFSET + Integer.BYTES;
  private static final int MAX_CHARACTERS =
      (OVERHEAD_BYTES + Protocol.MAX_REQUEST_BYTES + 2) / 3 * 4;

  String encode() {
    ByteBuffer bytes = ByteBuffer.allocate(OVERHEAD_BYTES + key.length());
    bytes.put(FORMAT).putLong(revision).put(key.unsafeArray()).putInt(checksum(bytes.array()));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
  }

  /**
   * @throws IllegalArgumentException if the text is no token; the message never contains the text
   */
  static PageToken decode(String text) {
    if (text.length() > MAX_CHARACTERS) {
      throw invalid("is too long");
    }
    byte[] bytes;
    try {
      bytes = Base64.getUrlDecoder().decode(text);
    } catch (IllegalArgumentException notBase64) {
      throw invalid("is corrupt");
    }
    ByteBuffer fields = ByteBuffer.wrap(bytes);
    int keyEnd = bytes.length - Integer.BYTES;
    if (keyEnd < KEY_OFFSET || fields.getInt(keyEnd) != checksum(bytes)) {
      throw invalid("is corrupt");
    }
    if (fields.get() != FORMAT) {
      throw invalid("has an unknown format");
    }
    long revision = fields.getLong();
    if (revision < 1) {
      throw invalid("has no revision");
    }
    return new PageToken(revision, Bytes.wrap(Arrays.copyOfRange(bytes, KEY_OFFSET, keyEnd)));
  }

  static IllegalArgumentException invalid(String reason) {
    return new IllegalArgumentException(
        "the page token " + reason + "; start again at the first page");
  }

  private static int checksum(byte[] token) {
    CRC32C crc = new CRC32C();
    crc.update(token, 0, token.length - Integer.BYTES);
    return (int) crc.getValue();
  }
}
