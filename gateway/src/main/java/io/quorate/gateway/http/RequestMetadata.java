package io.quorate.gateway.http;

import io.grpc.Metadata;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import java.time.Duration;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Converts HTTP headers to those of a gRPC call, as grpc-gateway does. {@code Grpc-Metadata-NAME}
 * becomes the metadata {@code name}. {@code Authorization} becomes the token, if there is no other.
 * {@code Grpc-Timeout} becomes the deadline.
 *
 * @param metadata metadata of the call
 * @param timeout timeout of the call
 */
record RequestMetadata(Metadata metadata, Optional<Duration> timeout) {
  private static final String PREFIX = "grpc-metadata-";
  /** Prefix of names that are reserved for gRPC. */
  private static final String RESERVED = "grpc-";

  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
  private static final int TIMEOUT_DIGITS_MAX = 8;

  /**
   * Reads the headers.
   *
   * @throws IllegalArgumentException with grpc-gateway's message if a header is invalid
   */
  static RequestMetadata of(HttpHeaders headers) {
    Metadata metadata = new Metadata();
    for (Map.Entry<String, String> header : headers) {
      String name = header.getKey().toLowerCase(Locale.ROOT);
      if (name.startsWith(PREFIX) && name.length() > PREFIX.length()) {
        put(metadata, name.substring(PREFIX.length()), header.getValue());
      }
    }
    String token = headers.get(HttpHeaderNames.AUTHORIZATION, "");
    if (!token.isEmpty() && !metadata.containsKey(TOKEN)) {
      metadata.put(TOKEN, token);
    }
    String timeout = headers.get("grpc-timeout", "");
    return new RequestMetadata(
        metadata, timeout.isEmpty() ? Optional.empty() : Optional.of(timeout(timeout)));
  }

  private static void put(Metadata metadata, String name, String value) {
    if (name.startsWith(RESERVED)) {
      return;
    }
    if (!name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
      metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
      return;
    }
    try {
      metadata.put(
          Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER),
          Base64.getDecoder().decode(value));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "invalid binary header " + name + ": " + e.getMessage(), e);
    }
  }

  /** Parses a timeout: up to eight digits and a unit. */
  private static Duration timeout(String text) {
    String digits = text.substring(0, text.length() - 1);
    if (!digits.matches("[0-9]{1," + TIMEOUT_DIGITS_MAX + "}")) {
      throw new IllegalArgumentException("invalid grpc-timeout: " + text);
    }
    long amount = Long.parseLong(digits);
    return switch (text.charAt(text.length() - 1)) {
      case 'H' -> Duration.ofHours(amount);
      case 'M' -> Duration.ofMinutes(amount);
      case 'S' -> Duration.ofSeconds(amount);
      case 'm' -> Duration.ofMillis(amount);
      case 'u' -> Duration.ofNanos(1_000 * amount);
      case 'n' -> Duration.ofNanos(amount);
      default -> throw new IllegalArgumentException("invalid grpc-timeout: " + text);
    };
  }
}
