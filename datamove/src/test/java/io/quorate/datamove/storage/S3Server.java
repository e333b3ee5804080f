package io.quorate.datamove.storage;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.gaul.s3proxy.S3Proxy;
import org.gaul.s3proxy.auth.AuthenticationType;
import org.gaul.s3proxy.nio2blob.FilesystemNio2BlobStore;

/**
 * An S3 server on loopback, which keeps its objects in a directory. The client finds its
 * credentials as usual.
 */
public final class S3Server {
  public static final String BUCKET = "backups";

  private static final String KEY = "test";
  private static final String SECRET = "test-secret";

  private final S3Proxy server;

  /** Starts the server. */
  public S3Server(Path directory) throws Exception {
    Path objects = Files.createDirectories(directory.resolve("objects"));
    Files.createDirectories(objects.resolve(BUCKET));
    server = S3Proxy.builder()
        .blobStore(new FilesystemNio2BlobStore(objects.toString()))
        .endpoint(URI.create("http://127.0.0.1:0"))
        .awsAuthentication(AuthenticationType.AWS_V4, KEY, SECRET)
        .build();
    server.start();
    settings(directory).forEach(System::setProperty);
  }

  /** System properties of a client: credentials, and no files or services of this machine. */
  static Map<String, String> settings(Path directory) {
    return Map.of(
        "aws.accessKeyId",
        KEY,
        "aws.secretAccessKey",
        SECRET,
        "aws.region",
        "us-east-1",
        "aws.disableEc2Metadata",
        "true",
        "aws.configFile",
        directory.resolve("no-config").toString(),
        "aws.sharedCredentialsFile",
        directory.resolve("no-credentials").toString());
  }

  /** Returns the same settings for another JVM. */
  public static List<String> jvmOptions(Path directory) {
    return settings(directory).entrySet().stream()
        .map(each -> "-D" + each.getKey() + "=" + each.getValue())
        .toList();
  }

  public String endpoint() {
    return "http://127.0.0.1:" + server.getPort();
  }

  /** Opens a place in the bucket. */
  public FileStorage storage(String prefix) {
    return new S3Settings(Optional.of(URI.create(endpoint())), Optional.empty(), false)
        .open(new S3Location(BUCKET, prefix + "/"));
  }

  public void stop() throws Exception {
    server.stop();
  }
}
