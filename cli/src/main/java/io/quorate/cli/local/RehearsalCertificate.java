package io.quorate.cli.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The PEM files of a self-signed certificate for loopback, which lives as long as a rehearsal. */
record RehearsalCertificate(Path certificate, Path key) {
  /** Alias and password of the temporary key store. */
  private static final String NAME = "rehearsal";

  /** Creates the files by the JDK's keytool, since the JDK has no API for it. Blocks. */
  static RehearsalCertificate create(Path directory) throws IOException, GeneralSecurityException {
    Path file = directory.resolve("keys.p12");
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-genkeypair", "-keyalg", "EC"));
    command.addAll(List.of("-dname", "CN=" + NAME, "-ext", "san=ip:127.0.0.1"));
    command.addAll(List.of("-alias", NAME, "-storepass", NAME, "-keystore", file.toString()));
    Process keytool = new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start();
    if (keytool.onExit().orTimeout(1, TimeUnit.MINUTES).join().exitValue() != 0) {
      throw new IOException("this command failed: " + String.join(" ", command));
    }
    KeyStore store = KeyStore.getInstance(file.toFile(), NAME.toCharArray());
    return new RehearsalCertificate(
        write(
            directory.resolve("cert.pem"),
            "CERTIFICATE",
            store.getCertificate(NAME).getEncoded()),
        write(
            directory.resolve("key.pem"),
            "PRIVATE KEY",
            store.getKey(NAME, NAME.toCharArray()).getEncoded()));
  }

  private static Path write(Path file, String type, byte[] content) throws IOException {
    String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    return Files.writeString(
        file, "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n".formatted(type, text));
  }
}
