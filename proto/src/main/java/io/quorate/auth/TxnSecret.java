package io.quorate.auth;

import com.google.protobuf.ByteString;
import io.quorate.api.Internal;
import io.quorate.model.Bytes;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;

/**
 * Proves to a store that its holder coordinates a transaction. The ids of its transactions begin
 * with a hash of the secret, so stores keep no record of their owners. Others see these ids at
 * locks, but cannot derive the secret. Immutable.
 *
 * @hidden
 */
@Internal
public final class TxnSecret {
  private static final int SECRET_BYTES = 16;
  private static final int ID_BYTES = 16;
  private static final int HASH_BYTES = 10;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final ByteString secret;
  private final ByteString hash;

  /** Takes the secret of a request. An empty one owns no transaction. */
  public TxnSecret(ByteString secret) {
    this.secret = secret;
    try {
      this.hash = ByteString.copyFrom(
          MessageDigest.getInstance("SHA-256").digest(secret.toByteArray()), 0, HASH_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  public static TxnSecret random() {
    byte[] secret = new byte[SECRET_BYTES];
    RANDOM.nextBytes(secret);
    return new TxnSecret(ByteString.copyFrom(secret));
  }

  public ByteString bytes() {
    return secret;
  }

  /** Returns the id of the transaction with this number, of which the lowest 48 bits count. */
  public Bytes id(long number) {
    return Bytes.wrap(ByteBuffer.allocate(ID_BYTES)
        .putLong(ID_BYTES - Long.BYTES, number)
        .put(hash.toByteArray())
        .array());
  }

  public boolean owns(ByteString txnId) {
    return !secret.isEmpty() && txnId.startsWith(hash);
  }
}
