package io.quorate.cli;

import java.util.Objects;
import picocli.CommandLine.IVersionProvider;

/** The version of this build, which its jar names. Stateless. */
final class Version implements IVersionProvider {
  private static final String UNPACKAGED = "0.10.0";

  @Override
  public String[] getVersion() {
    return new String[] {text()};
  }

  static String text() {
    String packaged = Version.class.getPackage().getImplementationVersion();
    return "quorate ".concat(Objects.requireNonNullElse(packaged, UNPACKAGED));
  }
}
