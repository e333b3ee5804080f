package io.quorate.client.transport;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Key manager for a certificate chain and its key in two files. Checks the files when connections
 * start, so that replaced certificates need no restart. Owned by its credentials. Thread-safe.
 */
final class RenewedIdentity extends X509ExtendedKeyManager {
  private final TlsConfig.Identity files;
  private final RenewedFiles renewed;

  /** The newest first. The one before stays for handshakes that have already chosen its alias. */
  private volatile List<Loaded> loaded = List.of();

  private long loads;

  private record Loaded(String alias, List<X509Certificate> chain, PrivateKey key) {}

  /**
   * Reads the files.
   *
   * @param nanos monotonic clock
   */
  RenewedIdentity(TlsConfig.Identity files, LongSupplier nanos)
      throws IOException, GeneralSecurityException {
    this.files = files;
    this.renewed = new RenewedFiles(List.of(files.chain(), files.key()), nanos, this::read);
  }

  /**
   * Reads the files.
   *
   * @throws IllegalArgumentException if a file cannot be read or used
   */
  static RenewedIdentity of(TlsConfig.Identity files) {
    try {
      return new RenewedIdentity(files, System::nanoTime);
    } catch (IOException unreadable) {
      throw TlsConfig.unreadable(unreadable);
    } catch (GeneralSecurityException | RuntimeException unusable) {
      throw TlsConfig.unusable("certificate " + files.chain() + ", key " + files.key(), unusable);
    }
  }

  X509Certificate[] chain() {
    return loaded.get(0).chain().toArray(X509Certificate[]::new);
  }

  /** Returns whether this is the current certificate or the one before. */
  boolean isOwn(X509Certificate certificate) {
    return loaded.stream().anyMatch(each -> each.chain().get(0).equals(certificate));
  }

  private void read() throws IOException, GeneralSecurityException {
    List<X509Certificate> chain = PemFiles.certificates(files.chain());
    PublicKey certified = chain.get(0).getPublicKey();
    PrivateKey key = PemFiles.privateKey(files.key(), certified);
    requirePair(certified, key);
    Loaded newest = new Loaded("identity-" + ++loads, chain, key);
    loaded = loaded.isEmpty() ? List.of(newest) : List.of(newest, loaded.get(0));
  }

  private String newestAlias() {
    renewed.check();
    return loaded.get(0).alias();
  }

  private Optional<Loaded> find(String alias) {
    return loaded.stream().filter(each -> each.alias().equals(alias)).findFirst();
  }

  /**
   * Checks that key and certificate match, since only one of the files may have been replaced so
   * far.
   */
  private static void requirePair(PublicKey open, PrivateKey secret)
      throws GeneralSecurityException {
    byte[] sample = {1, 2, 3};
    Signature signature = Signature.getInstance(
        switch (secret.getAlgorithm()) {
          case "EC" -> "SHA256withECDSA";
          case "RSA" -> "SHA256withRSA";
          default -> secret.getAlgorithm();
        });
    boolean matches;
    try {
      signature.initSign(secret);
      signature.update(sample);
      byte[] signed = signature.sign();
      signature.initVerify(open);
      signature.update(sample);
      matches = signature.verify(signed);
    } catch (SignatureException | InvalidKeyException otherSize) {
      matches = false;
    }
    if (!matches) {
      throw new GeneralSecurityException("the key does not match the certificate");
    }
  }

  @Override
  public String chooseEngineServerAlias(
      String keyType, Principal @Nullable [] issuers, SSLEngine engine) {
    return newestAlias();
  }

  @Override
  public String chooseEngineClientAlias(
      String[] keyTypes, Principal @Nullable [] issuers, SSLEngine engine) {
    return newestAlias();
  }

  @Override
  public String chooseServerAlias(String keyType, Principal @Nullable [] issuers, Socket socket) {
    return newestAlias();
  }

  @Override
  public String chooseClientAlias(
      String[] keyTypes, Principal @Nullable [] issuers, Socket socket) {
    return newestAlias();
  }

  @Override
  public String[] getServerAliases(String keyType, Principal @Nullable [] issuers) {
    return new String[] {loaded.get(0).alias()};
  }

  @Override
  public String[] getClientAliases(String keyType, Principal @Nullable [] issuers) {
    return new String[] {loaded.get(0).alias()};
  }

  @Override
  public X509Certificate @Nullable [] getCertificateChain(String alias) {
    return find(alias).map(each -> each.chain().toArray(X509Certificate[]::new)).orElse(null);
  }

  @Override
  public @Nullable PrivateKey getPrivateKey(String alias) {
    return find(alias).map(Loaded::key).orElse(null);
  }
}
