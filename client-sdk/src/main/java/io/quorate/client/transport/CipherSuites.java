package io.quorate.client.transport;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Translates the names of cipher suites that etcd accepts. Pure. */
final class CipherSuites {
  private static final List<String> TLS_1_3 =
      List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

  /** Suites that both the JDK and BoringSSL implement. */
  private static final Set<String> TLS_1_2 = Set.of(
      "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
      "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
      "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
      "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA",
      "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA",
      "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
      "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
      "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
      "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA",
      "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA",
      "TLS_RSA_WITH_AES_128_GCM_SHA256",
      "TLS_RSA_WITH_AES_256_GCM_SHA384",
      "TLS_RSA_WITH_AES_128_CBC_SHA",
      "TLS_RSA_WITH_AES_256_CBC_SHA");

  /** Insecure suites. A list may contain them, but they are never negotiated. */
  private static final Set<String> INSECURE = Set.of(
      "TLS_RSA_WITH_RC4_128_SHA",
      "TLS_RSA_WITH_3DES_EDE_CBC_SHA",
      "TLS_RSA_WITH_AES_128_CBC_SHA256",
      "TLS_ECDHE_ECDSA_WITH_RC4_128_SHA",
      "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256",
      "TLS_ECDHE_RSA_WITH_RC4_128_SHA",
      "TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA",
      "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256");

  private CipherSuites() {}

  /**
   * Returns the standard names of the supported suites of TLS 1.2 in a list, in its order.
   *
   * @throws IllegalArgumentException if etcd does not know a name
   */
  static List<String> ofTls12(List<String> names) {
    return names.stream()
        .map(CipherSuites::standardName)
        .filter(TLS_1_2::contains)
        .distinct()
        .toList();
  }

  static List<String> withTls13(List<String> ofTls12) {
    return Stream.concat(TLS_1_3.stream(), ofTls12.stream()).toList();
  }

  private static String standardName(String name) {
    // Older versions of Go omit the hash.
    String standard = name.endsWith("_WITH_CHACHA20_POLY1305") ? name + "_SHA256" : name;
    if (!TLS_1_2.contains(standard)
        && !TLS_1_3.contains(standard)
        && !INSECURE.contains(standard)) {
      throw new IllegalArgumentException("unexpected TLS cipher suite \"" + name
          + "\" in --cipher-suites: use names such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256");
    }
    return standard;
  }
}
