package io.quorate.console.access;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.function.LongSupplier;
import javax.crypto.Cipher;
import javax.crypto.KeyGenerator;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;

/**
 * Makes and reads the tokens that browsers send with each request. Thread-safe.
 *
 * <p>A token is the user's login, encrypted with a key that only this process knows and never
 * writes down. So the console needs no list of sessions, a token is worthless elsewhere, and all
 * tokens end with the process.
 */
public final class SessionTokens {
  private static final String CIPHER = "AES/GCM/NoPadding";
  private static final int KEY_BITS = 256;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;

  private final SecretKey key;
  private final SecureRandom random = new SecureRandom();
  private final Duration lifetime;
  private final LongSupplier nanoTime;
  private final long startedNanos;

  /**
   * Makes a new key.
   *
   * @param lifetime how long a token is valid
   * @param nanoTime monotonic
   */
  public SessionTokens(Duration lifetime, LongSupplier nanoTime) {
    this.lifetime = lifetime;
    this.nanoTime = nanoTime;
    this.startedNanos = nanoTime.getAsLong();
    try {
      KeyGenerator generator = KeyGenerator.getInstance("AES");
      generator.init(KEY_BITS);
      this.key = generator.generateKey();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JVM has no AES", e);
    }
  }

  public Duration lifetime() {
    return lifetime;
  }

  /** Returns a token for the login. */
  public String issue(Login login) {
    byte[] nonce = new byte[NONCE_BYTES];
    random.nextBytes(nonce);
    try {
      byte[] sealed = cipher(Cipher.ENCRYPT_MODE, nonce).doFinal(encode(login));
      byte[] token = Arrays.copyOf(nonce, nonce.length + sealed.length);
      System.arraycopy(sealed, 0, token, nonce.length, sealed.length);
      return Base64.getUrlEncoder().withoutPadding().encodeToString(token);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("encryption failed", e);
    }
  }

  /**
   * Returns the login of a token; empty if the token was not made here, was changed, or has
   * expired.
   */
  public Optional<Login> read(String token) {
    try {
      byte[] bytes = Base64.getUrlDecoder().decode(token);
      if (bytes.length <= NONCE_BYTES) {
        return Optional.empty();
      }
      byte[] nonce = Arrays.copyOf(bytes, NONCE_BYTES);
      return decode(cipher(Cipher.DECRYPT_MODE, nonce)
          .doFinal(bytes, NONCE_BYTES, bytes.length - NONCE_BYTES));
    } catch (IllegalArgumentException | GeneralSecurityException e) {
      return Optional.empty();
    }
  }

  private Cipher cipher(int mode, byte[] nonce) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance(CIPHER);
    cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, nonce));
    return cipher;
  }

  private byte[] encode(Login login) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeLong(nanoTime.getAsLong() - startedNanos);
      byte[] name = login.name().getBytes(StandardCharsets.UTF_8);
      out.writeInt(name.length);
      out.write(name);
      out.write(login.password().getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private Optional<Login> decode(byte[] content) {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(content))) {
      long age = nanoTime.getAsLong() - startedNanos - in.readLong();
      String name = new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8);
      String password = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      return age <= lifetime.toNanos() ? Optional.of(new Login(name, password)) : Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
