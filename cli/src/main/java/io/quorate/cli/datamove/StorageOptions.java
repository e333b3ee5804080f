package io.quorate.cli.datamove;

import io.quorate.datamove.storage.DirectoryStorage;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.storage.S3Location;
import io.quorate.datamove.storage.S3Settings;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Options for backups and archives in S3. Filled in by picocli. */
final class StorageOptions {
  @Option(
      names = "--s3-endpoint",
      paramLabel = "URL",
      defaultValue = "${env:AWS_ENDPOINT_URL_S3:-${env:AWS_ENDPOINT_URL:-}}",
      description =
          "S3 server other than AWS, for example http://127.0.0.1:9000. Default: AWS_ENDPOINT_URL_S3, else AWS_ENDPOINT_URL.")
  private String endpoint = "";

  @Option(
      names = "--s3-region",
      paramLabel = "NAME",
      defaultValue = "",
      description = "Region of the bucket. Default: AWS_REGION, else that of the profile.")
  private String region = "";

  @Option(
      names = "--s3-instance-role",
      description =
          "If variables and profile have no credentials, use the role of the EC2 instance or container.")
  private boolean instanceRole;

  @Option(
      names = "--s3-cacert",
      paramLabel = "FILE",
      defaultValue = "${env:AWS_CA_BUNDLE:-}",
      description =
          "Trust these CA certificates (PEM) for S3. Default: AWS_CA_BUNDLE, else those of the JVM.")
  private String cacert = "";

  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  /**
   * Opens the place of a backup or archive.
   *
   * @param place a directory, or {@code s3://BUCKET/PREFIX}
   */
  FileStorage open(Path place) {
    if (!S3Location.isS3(place.toString())) {
      return new DirectoryStorage(place);
    }
    return new S3Settings(
            Optional.of(endpoint).filter(url -> !url.isEmpty()).map(StorageOptions::url),
            Optional.of(region).filter(name -> !name.isEmpty()),
            instanceRole,
            Optional.of(cacert).filter(file -> !file.isEmpty()).map(Path::of))
        .open(S3Location.parse(place.toString()), spec.commandLine().getErr()::println);
  }

  private static URI url(String text) {
    URI url = URI.create(text);
    if (url.getHost() == null || !String.valueOf(url.getScheme()).matches("https?")) {
      throw new IllegalArgumentException(
          "--s3-endpoint must be a URL such as http://127.0.0.1:9000, not '" + text + "'");
    }
    return url;
  }
}
