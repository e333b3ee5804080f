package io.quorate.region.split;

import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;

/**
 * A message between stores about a coming split. It may be lost, late or duplicated.
 *
 * @param done false in the leader's request; true in the response of a store that has flushed
 * @param attempt number that the response repeats
 */
record PreparationMessage(boolean done, long attempt) {

  // The first byte tells the kinds of messages between stores apart.
  private static final int REQUEST = 16;
  private static final int RESPONSE = 17;

  static boolean isOne(byte[] bytes) {
    return bytes.length > 0 && (bytes[0] == REQUEST || bytes[0] == RESPONSE);
  }

  byte[] encode() {
    return new ByteWriter(16)
        .putByte(done ? RESPONSE : REQUEST)
        .putVarint(attempt)
        .putChecksum(0)
        .toByteArray();
  }

  /** Decodes a message for which {@link #isOne} holds. */
  static PreparationMessage decode(byte[] bytes) {
    ByteReader in = new ByteReader(bytes, "message about a split").checkWhole();
    return new PreparationMessage(in.takeByte() == RESPONSE, in.takeVarint());
  }
}
