package io.quorate.file;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/** Computes the CRC32C of stored data. Stateless. */
public final class Checksums {
  private Checksums() {}

  /** Returns the checksum of the bytes from the first index, inclusive, to the second. */
  public static int of(byte[] bytes, int from, int to) {
    CRC32C sum = new CRC32C();
    sum.update(bytes, from, to - from);
    return (int) sum.getValue();
  }

  /** Returns the checksum of the text in UTF-8, as a hexadecimal number without leading zeros. */
  public static String hex(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return Integer.toHexString(of(bytes, 0, bytes.length));
  }
}
