package io.quorate.auth;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.quorate.api.Api;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The secret that all processes of a cluster share. They authenticate to each other with it, and it
 * signs users' tokens. A token is a JSON Web Token (RFC 7519) signed with HMAC-SHA-256.
 * Thread-safe. Only {@link #tokens()} has mutable state.
 */
@Api
public final class ClusterKey {
  /** A shorter secret could be guessed. */
  public static final int MIN_BYTES = 32;

  /** A longer token is rejected without parsing. */
  private static final int TOKEN_CHARS_MAX = 4096;

  /** Tolerated difference between the clocks of the cluster's machines. */
  static final long SKEW_SECONDS = 30;

  private static final String ALGORITHM = "HmacSHA256";
  private static final String HEADER = base64("{\"alg\":\"HS256\",\"typ\":\"JWT\"}");

  private static final Pattern KEY_ID = Pattern.compile("\"kid\":\"([0-9a-f]{16})\"");

  private final SecretKeySpec key;
  private final TokenAuthority tokens;

  /** Null unless a single server has generated the key. */
  final @Nullable ProvisionalKey provisional;

  private ClusterKey(byte[] secret) {
    this(secret, null);
  }

  ClusterKey(byte[] secret, @Nullable ProvisionalKey provisional) {
    this.provisional = provisional;
    this.key = new SecretKeySpec(secret, ALGORITHM);
    this.tokens = new TokenAuthority(this, Callers::now, System::nanoTime);
  }

  /** Generates a new random key. */
  public static ClusterKey random() {
    byte[] secret = new byte[MIN_BYTES];
    new SecureRandom().nextBytes(secret);
    return new ClusterKey(secret);
  }

  /**
   * Reads the key from a file, without leading and trailing white space.
   *
   * @throws IllegalArgumentException with a message for the administrator
   */
  public static ClusterKey read(Path file) {
    String text;
    try {
      text = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "the cluster key cannot be read: " + e.getMessage()
              + (e instanceof NoSuchFileException ? ": no such file or directory" : "")
              + (e instanceof AccessDeniedException ? ": permission denied" : ""),
          e);
    }
    byte[] secret = text.getBytes(StandardCharsets.ISO_8859_1);
    if (secret.length < MIN_BYTES) {
      throw new IllegalArgumentException(
          "the cluster key in " + file + " has " + secret.length + " bytes: create one of "
              + MIN_BYTES + " bytes or more, for example with 'openssl rand -hex 32'");
    }
    return new ClusterKey(secret);
  }

  /** Issues and checks tokens for this process. */
  public TokenAuthority tokens() {
    return tokens;
  }

  /**
   * Creates a token.
   *
   * @param until expiry in seconds since 1970
   */
  public String sign(Principal principal, long until) {
    JsonObject claims = new JsonObject();
    claims.addProperty("kind", principal.isSystem() ? "system" : "user");
    claims.addProperty("username", principal.name());
    claims.addProperty("revision", principal.since());
    claims.addProperty("exp", until);
    return seal(claims);
  }

  /** Creates a token with these claims. */
  String seal(JsonObject claims) {
    return seal(claims, 0);
  }

  /**
   * Creates a token with the key of a namespace. No build that ignores namespaces can verify it.
   *
   * @param identity of the namespace; 0: this key itself signs
   */
  String seal(JsonObject claims, long identity) {
    String body = header(identity) + "." + base64(claims.toString());
    return body + "."
        + Base64.getUrlEncoder().withoutPadding().encodeToString(mac(keyOf(identity), body));
  }

  /**
   * The header of a token that is signed with the key of a namespace. The key id is the identity of
   * the namespace.
   */
  private static String header(long identity) {
    return identity == 0
        ? HEADER
        : base64(String.format(
            Locale.ROOT, "{\"alg\":\"HS256\",\"typ\":\"JWT\",\"kid\":\"%016x\"}", identity));
  }

  private SecretKeySpec keyOf(long identity) {
    return identity == 0 ? key : new SecretKeySpec(mac(key, "namespace " + identity), ALGORITHM);
  }

  /**
   * Returns the identity of the namespace whose key a token names; 0 if it names none. Proves
   * nothing.
   */
  static long identityIn(String token) {
    int end = token.indexOf('.');
    if (end < 0 || token.length() > TOKEN_CHARS_MAX || token.startsWith(HEADER + ".")) {
      return 0;
    }
    try {
      byte[] header = Base64.getUrlDecoder().decode(token.substring(0, end));
      Matcher id = KEY_ID.matcher(new String(header, StandardCharsets.US_ASCII));
      return id.find() ? Long.parseUnsignedLong(id.group(1), 16) : 0;
    } catch (IllegalArgumentException notBase64) {
      return 0;
    }
  }

  /**
   * Returns the principal of a token; empty if this key did not sign it, it has expired, or it is
   * that of a tenant.
   *
   * @param now seconds since 1970
   */
  public Optional<Principal> verify(String token, long now) {
    return open(token)
        .filter(claims -> !claims.has("namespace"))
        .filter(claims -> claims.get("exp").getAsLong() + SKEW_SECONDS >= now)
        .flatMap(claims -> switch (claims.get("kind").getAsString()) {
          case "system" -> Optional.of(Principal.SYSTEM);
          case "user" ->
            Optional.of(Principal.user(
                claims.get("username").getAsString(), claims.get("revision").getAsLong()));
          default -> Optional.empty();
        });
  }

  /**
   * Returns the claims of a token; empty if this key did not sign it. The caller must check the
   * expiry.
   */
  Optional<JsonObject> open(String token) {
    return open(token, 0);
  }

  /** Same, for the key of the namespace with this identity. */
  Optional<JsonObject> open(String token, long identity) {
    String header = header(identity);
    int signature = token.lastIndexOf('.');
    // Accept only the header that this key writes: a token must not select the signature algorithm.
    if (token.length() > TOKEN_CHARS_MAX
        || signature <= header.length()
        || !token.startsWith(header + ".")) {
      return Optional.empty();
    }
    try {
      byte[] given = Base64.getUrlDecoder().decode(token.substring(signature + 1));
      String body = token.substring(0, signature);
      if (!MessageDigest.isEqual(given, mac(keyOf(identity), body))) {
        return Optional.empty();
      }
      byte[] json = Base64.getUrlDecoder().decode(body.substring(header.length() + 1));
      return Optional.of(
          JsonParser.parseString(new String(json, StandardCharsets.UTF_8)).getAsJsonObject());
    } catch (IllegalArgumentException | IllegalStateException | JsonParseException e) {
      return Optional.empty();
    }
  }

  private static byte[] mac(SecretKeySpec key, String text) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(key);
      return mac.doFinal(text.getBytes(StandardCharsets.US_ASCII));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String base64(String text) {
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Omits the secret. */
  @Override
  public String toString() {
    return "the cluster key";
  }
}
