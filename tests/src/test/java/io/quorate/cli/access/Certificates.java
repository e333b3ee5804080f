package io.quorate.cli.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * The authorities of one side, clients or peers, and certificates of many shapes, made with
 * OpenSSL. Both sides use the same serial numbers.
 */
final class Certificates {
  private static final String HERE = "subjectAltName=IP:127.0.0.1,DNS:localhost";
  private static final String AUTHORITY = "basicConstraints=critical,CA:TRUE";
  private static final String SERVERS_ONLY = "extendedKeyUsage=serverAuth";
  private static final String EXPIRED = "-days -1";
  private static final String REVOKED_SERIAL = "7777";

  private final Path directory;
  private final String subject;
  private final List<String> chains = new ArrayList<>();
  private int serial;

  /**
   * Creates all files.
   *
   * @param algorithm of the key of all certificates but those of authorities, as {@code openssl req
   *     -newkey} takes it
   * @param name common name of the ordinary certificates
   */
  Certificates(Path directory, String algorithm, String name) throws Exception {
    this.directory = Files.createDirectories(directory);
    this.subject = "/CN=" + name;
    newKey("leaf", algorithm);
    authority("ca", AUTHORITY, "");
    issue("own", "ca", subject, HERE, "");
    addNames();
    addHosts();
    addLeafDefects();
    addIssuerDefects();
    writeRevocations();
  }

  private void addNames() throws Exception {
    chain("ordinary", "ca", subject, HERE, "");
    chain("root", "ca", "/CN=root", HERE, "");
    chain("no-name", "ca", "/O=root", HERE, "");
    chain("root-first", "ca", "/CN=root" + subject, HERE, "");
    chain("other-last", "ca", subject + "/CN=other", HERE, "");
    chain("two-in-one", "ca", "/CN=root+" + subject.substring(1), HERE, "");
    chain("name-in-a-value", "ca", subject + "/O=x,CN=root", HERE, "");
  }

  private void addHosts() throws Exception {
    chain("no-host", "ca", subject, "keyUsage=digitalSignature", "");
    chain("other-address", "ca", subject, "subjectAltName=IP:127.0.0.9", "");
    chain("only-dns", "ca", subject, "subjectAltName=DNS:localhost", "");
    chain("dns-beside-other", "ca", subject, "subjectAltName=IP:127.0.0.9,DNS:localhost", "");
    chain("other-wildcard", "ca", subject, "subjectAltName=DNS:*.example.test", "");
  }

  private void addLeafDefects() throws Exception {
    chain("expired", "ca", subject, HERE, EXPIRED);
    chain("for-servers", "ca", subject, HERE + "\n" + SERVERS_ONLY, "");
    chain("sha1", "ca", subject, HERE, "-sha1");
    chain("unknown-extension", "ca", subject, HERE + "\n1.2.3.4=critical,ASN1:NULL", "");
    chain("revoked", "ca", subject, HERE, "-set_serial 0x" + REVOKED_SERIAL);
    chain("self-signed", "", subject, HERE, "");
    chain("trusted-but-expired", "", subject + "/O=expired", HERE, EXPIRED);
    append("trusted-but-expired.crt", "trusted.pem");
  }

  private void addIssuerDefects() throws Exception {
    authority("old", AUTHORITY, EXPIRED);
    chain("of-expired-authority", "old", subject, HERE, "");
    authority("servers", AUTHORITY + "\n" + SERVERS_ONLY, "");
    chain("of-authority-for-servers", "servers", subject, HERE, "");
    authority("plain", "basicConstraints=CA:FALSE", "");
    chain("of-no-authority", "plain", subject, HERE, "");
    authority("narrow", AUTHORITY + ",pathlen:0\nnameConstraints=permitted;DNS:localhost", "");
    chain("within-constraints", "narrow", subject, HERE + ",DNS:*.localhost", "");
    chain("beyond-constraints", "narrow", subject, HERE + ",DNS:example.test", "");
    chain("revoked-serial", "narrow", subject, HERE, "-set_serial 0x" + REVOKED_SERIAL);
    throughIntermediate("beyond-path-length", "narrow", AUTHORITY);
    throughIntermediate("of-intermediate", "ca", AUTHORITY);
    throughIntermediate("of-intermediate-for-servers", "ca", AUTHORITY + "\n" + SERVERS_ONLY);
  }

  private void throughIntermediate(String chain, String root, String extensions) throws Exception {
    String name = chain + "-issuer";
    newKey(name, "ec -pkeyopt ec_paramgen_curve:P-256");
    sign(name, name, root, "/CN=" + directory.getFileName() + "-" + name, extensions, "");
    chain(chain, name, subject, HERE, "");
    append(name + ".crt", chain + ".crt");
  }

  private void authority(String name, String extensions, String options) throws Exception {
    newKey(name, "ec -pkeyopt ec_paramgen_curve:P-256");
    sign(name, name, "", "/CN=" + directory.getFileName() + "-" + name, extensions, options);
    append(name + ".crt", "trusted.pem");
  }

  private void chain(String name, String issuer, String names, String extensions, String options)
      throws Exception {
    issue(name, issuer, names, extensions, options);
    chains.add(name);
  }

  private void issue(String name, String issuer, String names, String extensions, String options)
      throws Exception {
    sign(name, "leaf", issuer, names, extensions, options);
  }

  /** @param issuer empty: self-signed */
  private void sign(
      String name, String key, String issuer, String names, String extensions, String options)
      throws Exception {
    Files.writeString(file("extensions"), extensions + "\n");
    openssl("x509 -req -in " + key + ".csr -subj " + names + " -extfile extensions -out " + name
        + ".crt "
        + (issuer.isEmpty()
            ? "-key " + key + ".key"
            : "-CA " + issuer + ".crt -CAkey " + issuer + ".key")
        + (options.contains("-days") ? "" : " -days 2")
        + (options.contains("-set_serial") ? "" : " -set_serial " + ++serial) + " " + options);
  }

  private void newKey(String name, String algorithm) throws Exception {
    openssl("req -new -newkey " + algorithm + " -nodes -subj /CN=request -keyout " + name
        + ".key -out " + name + ".csr");
  }

  private void writeRevocations() throws Exception {
    Files.writeString(
        file("index"), "R\t491231000000Z\t200101000000Z\t" + REVOKED_SERIAL + "\tunknown\t/CN=x\n");
    Files.writeString(
        file("ca.cnf"), "[ca]\ndefault_ca=own\n[own]\ndatabase=index\ndefault_md=sha256\n");
    openssl("ca -gencrl -config ca.cnf -cert ca.crt -keyfile ca.key -crldays 2 -out revoked.pem");
    openssl("crl -in revoked.pem -outform DER -out revoked.crl");
  }

  private void append(String from, String to) throws IOException {
    Files.write(
        file(to),
        Files.readAllBytes(file(from)),
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }

  private void openssl(String arguments) throws Exception {
    Process process = new ProcessBuilder(("openssl " + arguments).strip().split(" +", -1))
        .directory(directory.toFile())
        .redirectErrorStream(true)
        .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException("openssl " + arguments + ": " + output);
    }
  }

  /**
   * Returns a file: {@code SHAPE.crt}, {@code own.crt}, {@code leaf.key}, {@code trusted.pem} or
   * {@code revoked.crl}.
   */
  Path file(String name) {
    return directory.resolve(name);
  }

  /** Returns a caller for each shape. */
  List<Caller> callers() {
    return chains.stream().map(this::caller).toList();
  }

  Caller caller(String chain) {
    return Caller.with(
        directory.getFileName() + "/" + chain, file(chain + ".crt"), file("leaf.key"));
  }
}
