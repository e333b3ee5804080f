package io.quorate.client.transport;

import io.grpc.netty.shaded.io.netty.util.NetUtil;
import java.net.InetAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/**
 * The hosts that a certificate is issued for: its subject alternative names. Pure.
 *
 * @param names DNS names in lower case, which may start with {@code *.}
 * @param addresses IP addresses
 */
record CertificateHosts(List<String> names, List<String> addresses) {
  // Types of subject alternative names (RFC 5280).
  static final int DNS_NAME = 2;
  private static final int IP_ADDRESS = 7;

  static CertificateHosts of(X509Certificate certificate) throws CertificateParsingException {
    Collection<List<?>> all = certificate.getSubjectAlternativeNames();
    if (all == null && certificate.getExtensionValue("2.5.29.17") != null) {
      // The JDK drops an extension that it cannot parse. The certificate must not pass as
      // unrestricted.
      throw new CertificateParsingException("certificate '" + certificate.getSubjectX500Principal()
          + "' has invalid subject alternative names");
    }
    return all == null
        ? new CertificateHosts(List.of(), List.of())
        : new CertificateHosts(ofType(all, DNS_NAME), ofType(all, IP_ADDRESS));
  }

  private static List<String> ofType(Collection<List<?>> all, int type) {
    return all.stream()
        .filter(name -> name.get(0).equals(type))
        .map(name -> name.get(1).toString().toLowerCase(Locale.ROOT))
        .toList();
  }

  boolean isEmpty() {
    return names.isEmpty() && addresses.isEmpty();
  }

  boolean contains(InetAddress address) {
    return containsAddress(address.getAddress());
  }

  private boolean containsAddress(byte[] address) {
    return addresses.stream()
        .anyMatch(each -> Arrays.equals(NetUtil.createByteArrayFromIpAddressString(each), address));
  }

  /**
   * Returns whether the certificate is valid for a name or an IP address. A wildcard stands for one
   * label.
   */
  boolean matches(String host) {
    byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
    if (address != null) {
      return containsAddress(address);
    }
    String name = host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    return names.contains(name) || names.contains(name.replaceFirst("^[^.]+\\.", "*."));
  }

  /**
   * Returns whether the name of a reverse lookup is listed. Here etcd lets a wildcard stand for any
   * number of labels.
   */
  boolean matchesReverse(String host) {
    String name = host.toLowerCase(Locale.ROOT);
    return names.stream()
        .anyMatch(
            each -> each.startsWith("*.") ? name.endsWith(each.substring(1)) : each.equals(name));
  }
}
