package io.quorate.client.transport;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads certificates, revocation lists and private keys from PEM files (RFC 7468). Ignores blocks
 * of other kinds, text between blocks, and white space. Stateless. Blocks on disk I/O.
 */
final class PemFiles {
  private static final int FILE_BYTES_MAX = 16 << 20;
  private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----");
  private static final int SEQUENCE = 0x30;
  private static final int OCTET_STRING = 0x04;
  private static final byte[] VERSION_0 = {2, 1, 0};

  private record Block(String label, String body) {}

  private PemFiles() {}

  /**
   * Returns the certificates of a file in their order: at least one. The file may also be in DER.
   */
  static List<X509Certificate> certificates(Path file)
      throws IOException, GeneralSecurityException {
    List<X509Certificate> certificates = new ArrayList<>();
    for (byte[] der :
        encoded(file, label -> label.endsWith("CERTIFICATE") || label.equals("PKCS7"))) {
      try {
        CertificateFactory.getInstance("X.509")
            .generateCertificates(new ByteArrayInputStream(der))
            .forEach(certificate -> certificates.add((X509Certificate) certificate));
      } catch (CertificateException e) {
        throw new GeneralSecurityException(
            "invalid certificate in " + file + ": " + e.getMessage());
      }
    }
    if (certificates.isEmpty()) {
      throw new GeneralSecurityException("no certificate in " + file
          + ": use a PEM file with BEGIN CERTIFICATE, in ASCII or UTF-8");
    }
    return certificates;
  }

  /**
   * Returns the certificate revocation lists of a file: at least one. The file may also be in DER.
   */
  static List<X509CRL> revocationLists(Path file) throws IOException, GeneralSecurityException {
    List<X509CRL> lists = new ArrayList<>();
    for (byte[] der : encoded(file, "X509 CRL"::equals)) {
      try {
        lists.add((X509CRL)
            CertificateFactory.getInstance("X.509").generateCRL(new ByteArrayInputStream(der)));
      } catch (CRLException e) {
        throw new GeneralSecurityException(
            "invalid revocation list in " + file + ": " + e.getMessage());
      }
    }
    if (lists.isEmpty()) {
      throw new GeneralSecurityException(
          "no revocation list in " + file + ": use a PEM file with BEGIN X509 CRL");
    }
    return lists;
  }

  /** Returns the blocks with matching labels, or the whole file if it is in DER. */
  private static List<byte[]> encoded(Path file, Predicate<String> label)
      throws IOException, GeneralSecurityException {
    byte[] content = read(file);
    List<byte[]> encoded = new ArrayList<>();
    for (Block block : blocks(file, content)) {
      if (label.test(block.label())) {
        encoded.add(decode(file, block));
      }
    }
    if (encoded.isEmpty() && content.length > 0 && content[0] == SEQUENCE) {
      encoded.add(content);
    }
    return encoded;
  }

  /**
   * Returns the first private key of a file, in PKCS#8, PKCS#1 or SEC1.
   *
   * @param certified the key of the certificate, which determines the algorithm and the curve
   */
  static PrivateKey privateKey(Path file, PublicKey certified)
      throws IOException, GeneralSecurityException {
    Block block = blocks(file, read(file)).stream()
        .filter(each -> each.label().endsWith("PRIVATE KEY"))
        .findFirst()
        .orElseThrow(() -> new GeneralSecurityException("no private key in " + file
            + ": use a PEM file with BEGIN PRIVATE KEY, in ASCII or UTF-8"));
    if (block.label().startsWith("ENCRYPTED") || block.body().contains("Proc-Type:")) {
      throw new GeneralSecurityException("the key in " + file
          + " is protected by a password: remove it with 'openssl pkey -in FILE -out NEW'");
    }
    byte[] pkcs8 = switch (block.label()) {
      case "PRIVATE KEY" -> decode(file, block);
      case "RSA PRIVATE KEY", "EC PRIVATE KEY" ->
        der(
            SEQUENCE,
            VERSION_0,
            algorithmIdentifier(certified),
            der(OCTET_STRING, decode(file, block)));
      default ->
        throw new GeneralSecurityException(block.label() + " in " + file
            + " is not supported: use an RSA, ECDSA or Ed25519 key in PKCS#8, PKCS#1 or SEC1");
    };
    try {
      return KeyFactory.getInstance(certified.getAlgorithm())
          .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
    } catch (InvalidKeySpecException e) {
      throw new GeneralSecurityException("the key does not match the certificate: " + file
          + " contains no valid " + certified.getAlgorithm() + " key");
    }
  }

  private static byte[] read(Path file) throws IOException {
    InputStream opened;
    try {
      opened = Files.newInputStream(file);
    } catch (NoSuchFileException e) {
      throw new IOException(file + ": no such file or directory", e);
    } catch (AccessDeniedException e) {
      throw new IOException(file + ": permission denied", e);
    }
    try (InputStream in = opened) {
      return in.readNBytes(FILE_BYTES_MAX);
    } catch (IOException e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
  }

  private static List<Block> blocks(Path file, byte[] content) throws GeneralSecurityException {
    String text = new String(content, StandardCharsets.ISO_8859_1);
    List<Block> blocks = new ArrayList<>();
    Matcher begin = BEGIN.matcher(text);
    while (begin.find()) {
      int end = text.indexOf("-----END " + begin.group(1) + "-----", begin.end());
      if (end < 0) {
        throw new GeneralSecurityException(
            file + " is incomplete: END " + begin.group(1) + " is missing");
      }
      String line = text.substring(text.lastIndexOf('\n', begin.start()) + 1, begin.start());
      // A block that is commented out must not be trusted.
      if (!line.strip().startsWith("#")) {
        blocks.add(new Block(begin.group(1), text.substring(begin.end(), end)));
      }
      begin.region(end, text.length());
    }
    return blocks;
  }

  private static byte[] decode(Path file, Block block) throws GeneralSecurityException {
    try {
      return Base64.getDecoder().decode(block.body().replaceAll("[\\s\\x80-\\xff]", ""));
    } catch (IllegalArgumentException e) {
      throw new GeneralSecurityException(block.label() + " in " + file + " is not valid Base64");
    }
  }

  /**
   * Returns the first element of the key's SubjectPublicKeyInfo, which PKCS#8 has in the same form.
   */
  private static byte[] algorithmIdentifier(PublicKey key) {
    byte[] info = key.getEncoded();
    int start = 2 + lengthBytes(info[1]);
    int count = lengthBytes(info[start + 1]);
    int length = count == 0 ? info[start + 1] : 0;
    for (int i = 0; i < count; i++) {
      length = (length << 8) | Byte.toUnsignedInt(info[start + 2 + i]);
    }
    return Arrays.copyOfRange(info, start, start + 2 + count + length);
  }

  /** Returns how many bytes of a DER length follow its first one. */
  private static int lengthBytes(byte first) {
    return first < 0 ? first & 0x7f : 0;
  }

  private static byte[] der(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length < 0x80) {
      out.write(length);
    } else {
      int count = Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE;
      out.write(0x80 | count);
      for (int i = count - 1; i >= 0; i--) {
        out.write(length >>> (Byte.SIZE * i));
      }
    }
    Arrays.stream(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }
}
