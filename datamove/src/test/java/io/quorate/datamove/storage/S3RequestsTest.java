package io.quorate.datamove.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.Optional;
import java.util.Properties;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.utils.BinaryUtils;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * What the client sends to a server with object lock, a private authority and web identities, all
 * on loopback.
 */
class S3RequestsTest {
  private static final char[] PASSWORD = "changeit".toCharArray();
  private static final String STS_RESPONSE =
      "<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>"
          + "<AccessKeyId>of-the-role</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken>"
          + "<Expiration>2100-01-01T00:00:00Z</Expiration></Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>";

  @TempDir
  static Path directory;

  private static HttpsServer server;
  private static Properties properties;

  @BeforeAll
  static void start() throws Exception {
    server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(tls()));
    server.createContext("/", S3RequestsTest::respond);
    server.start();
    properties = (Properties) System.getProperties().clone();
    S3Server.settings(directory).forEach(System::setProperty);
    System.clearProperty("aws.accessKeyId");
    System.clearProperty("aws.secretAccessKey");
    System.setProperty(
        "aws.webIdentityTokenFile",
        Files.writeString(directory.resolve("token"), "service-account").toString());
    System.setProperty("aws.roleArn", "arn:aws:iam::1:role/backup");
    System.setProperty("aws.endpointUrlSts", endpoint().toString());
  }

  @AfterAll
  static void stop() {
    server.stop(0);
    System.setProperties(properties);
  }

  private static URI endpoint() {
    return URI.create("https://127.0.0.1:" + server.getAddress().getPort());
  }

  /** Creates a certificate that only {@code authority.pem} makes trusted. */
  private static SSLContext tls() throws Exception {
    Path file = directory.resolve("server.p12");
    Process keytool = new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
            "-genkeypair",
            "-alias",
            "server",
            "-keyalg",
            "EC",
            "-dname",
            "CN=server",
            "-ext",
            "san=ip:127.0.0.1",
            "-keystore",
            file.toString(),
            "-storepass",
            new String(PASSWORD))
        .start();
    assertThat(keytool.waitFor()).isZero();
    KeyStore keys = KeyStore.getInstance(file.toFile(), PASSWORD);
    Files.writeString(
        directory.resolve("authority.pem"),
        "-----BEGIN CERTIFICATE-----\n"
            + Base64.getMimeEncoder()
                .encodeToString(keys.getCertificate("server").getEncoded())
            + "\n-----END CERTIFICATE-----\n");
    KeyManagerFactory shown =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    shown.init(keys, PASSWORD);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(shown.getKeyManagers(), null, null);
    return context;
  }

  private static void respond(HttpExchange call) throws IOException {
    byte[] body = call.getRequestBody().readAllBytes();
    String path = call.getRequestURI().getPath();
    if (path.equals("/")) {
      send(
          call,
          new String(body, UTF_8).contains("WebIdentityToken=service-account") ? 200 : 403,
          STS_RESPONSE);
    } else if (!String.valueOf(call.getRequestHeaders().getFirst("Authorization"))
        .contains("of-the-role")) {
      send(call, 403, "");
    } else if (path.endsWith("refused")) {
      send(
          call,
          400,
          "<Error><Code>InvalidRequest</Code><Message>The key must be encrypted</Message></Error>");
    } else if (call.getRequestMethod().equals("PUT")) {
      send(
          call,
          BinaryUtils.toBase64(Md5Utils.computeMD5Hash(body))
                  .equals(call.getRequestHeaders().getFirst("Content-MD5"))
              ? 200
              : 400,
          "");
    } else if (call.getRequestMethod().equals("POST")) {
      send(call, 200, "<Result><UploadId>1</UploadId></Result>");
    } else {
      send(call, 404, "<Error><Code>NoSuchKey</Code></Error>");
    }
  }

  private static void send(HttpExchange call, int status, String body) throws IOException {
    call.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
    call.getResponseBody().write(body.getBytes(UTF_8));
    call.close();
  }

  private static FileStorage open() {
    return new S3Settings(
            Optional.of(endpoint()),
            Optional.of("us-east-1"),
            false,
            Optional.of(directory.resolve("authority.pem")))
        .open(new S3Location("locked", ""));
  }

  @Test
  void everyUploadHasItsMd5() {
    FileStorage storage = open();
    assertThatCode(() -> {
          storage.put("manifest", new byte[10]);
          for (int bytes : new int[] {10, S3Upload.PART_BYTES + 10}) {
            try (FileStorage.NewFile file = storage.create("keys")) {
              file.write(new byte[bytes]);
              file.finish();
            }
          }
        })
        .doesNotThrowAnyException();
  }

  @Test
  void theTextOfTheServerReachesTheUser() {
    assertThatThrownBy(() -> open().put("refused", new byte[1]))
        .hasMessageContaining("400 InvalidRequest: The key must be encrypted");
  }
}
