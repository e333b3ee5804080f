package io.quorate.placement.node.security;

import io.quorate.auth.AuthError;
import io.quorate.auth.PasswordHashes;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.model.Bytes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.springframework.security.crypto.bcrypt.BCrypt;

/**
 * Hashes and checks passwords with bcrypt, which is slow by design. Imported hashes of a higher
 * cost than usual have a thread of their own, so that no other login waits for them. Thread-safe.
 */
public final class PasswordHost implements AutoCloseable {
  /** bcrypt ignores all further bytes. */
  private static final int PASSWORD_BYTES_MAX = 72;

  static final String TOO_LONG = "quorate: a password may have at most 72 bytes";

  private final PasswordWorker usual;
  private final PasswordWorker costly;
  private final TaskScheduler timer;

  public PasswordHost(long member) {
    this.usual = new PasswordWorker("pd-" + member + "-password");
    this.costly = new PasswordWorker("pd-" + member + "-costly-password");
    this.timer = new TaskScheduler("pd-" + member + "-auth-timer");
  }

  /** Returns a timer for short tasks. */
  TaskScheduler timer() {
    return timer;
  }

  /**
   * Returns the hash of a password. Fails with {@link Busy} if the queue is full, and with
   * {@link IllegalArgumentException} if the password is too long.
   */
  public CompletableFuture<String> hash(int namespace, String password) {
    return hash(namespace, password, /* nonce= */ 0, () -> true);
  }

  /**
   * Same, for a request that may be repeated.
   *
   * @param nonce identifies the request; 0 if nothing does
   * @param waiting returns whether the caller still waits
   */
  CompletableFuture<String> hash(
      int namespace, String password, long nonce, BooleanSupplier waiting) {
    if (isTooLong(password)) {
      return CompletableFuture.failedFuture(new IllegalArgumentException(TOO_LONG));
    }
    String salt = BCrypt.gensalt(PasswordHashes.COST);
    Bytes id = id("hash " + (nonce == 0 ? salt : Long.toString(nonce)), password);
    // No client that logs in has this address.
    return usual
        .submit(namespace, "administration", id, waiting, () -> BCrypt.hashpw(password, salt))
        .thenApply(String.class::cast);
  }

  /**
   * Returns whether the hash belongs to the password. Fails with {@link Busy} if the queue is full.
   * Concurrent checks of one password against one hash run once.
   *
   * @param client its address
   * @param waiting returns whether the caller still waits
   */
  CompletableFuture<Boolean> matches(
      int namespace, String client, String password, String hash, BooleanSupplier waiting) {
    OptionalInt cost = PasswordHashes.cost(hash);
    if (cost.isEmpty() || isTooLong(password)) {
      return CompletableFuture.completedFuture(false);
    }
    return (cost.getAsInt() > PasswordHashes.COST ? costly : usual)
        .submit(
            namespace,
            client,
            id("check " + hash, password),
            waiting,
            () -> BCrypt.checkpw(password, hash))
        .thenApply(Boolean.class::cast);
  }

  /** A digest, so that the time of a lookup reveals nothing of another caller's password. */
  private static Bytes id(String purpose, String password) {
    try {
      return Bytes.wrap(MessageDigest.getInstance("SHA-256")
          .digest((purpose + "\n" + password).getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }

  static boolean isTooLong(String password) {
    return password.getBytes(StandardCharsets.UTF_8).length > PASSWORD_BYTES_MAX;
  }

  /** The queue of passwords is full. */
  static final class Busy extends RuntimeException {
    Busy() {
      super(AuthError.TOO_MANY_REQUESTS.text());
    }
  }

  @Override
  public void close() {
    usual.stop();
    costly.stop();
    timer.interrupt(Duration.ZERO);
  }
}
