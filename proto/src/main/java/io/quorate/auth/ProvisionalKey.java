package io.quorate.auth;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorate.api.Internal;
import io.quorate.file.DurableFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;

/**
 * The key of a single server that was given none. No other process knows it, so the cluster admits
 * processes without it until it is confirmed. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class ProvisionalKey {
  private final Path file;
  private final String secret;
  private volatile boolean confirmed;

  private ProvisionalKey(Path file, String secret) {
    this.file = file;
    this.secret = secret;
  }

  /** Returns a new key, which is written to the file when it is confirmed. */
  public static ClusterKey generate(Path file) {
    byte[] random = new byte[ClusterKey.MIN_BYTES];
    new SecureRandom().nextBytes(random);
    String secret = HexFormat.of().formatHex(random);
    return new ClusterKey(secret.getBytes(US_ASCII), new ProvisionalKey(file, secret));
  }

  /** Returns whether the cluster still admits processes without this key. */
  public static boolean isUnconfirmed(ClusterKey key) {
    return key.provisional != null && !key.provisional.confirmed;
  }

  /**
   * Makes the key that of the cluster, if it is not yet. Blocks on disk I/O until it is durable.
   */
  public static void confirm(ClusterKey key) throws IOException {
    if (key.provisional != null) {
      key.provisional.store();
    }
  }

  private synchronized void store() throws IOException {
    if (!confirmed) {
      DurableFile.replace(file, (secret + "\n").getBytes(US_ASCII));
      confirmed = true;
    }
  }
}
