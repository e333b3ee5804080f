package shop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.quorate.client.ClientConfig;
import io.quorate.client.QuorateClient;
import io.quorate.client.transport.TlsConfig;
import io.quorate.client.typed.TypedView;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.embedded.junit.WithQuorate;
import io.quorate.shaded.io.grpc.Server;
import io.quorate.shaded.io.grpc.TlsServerCredentials;
import io.quorate.shaded.io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.quorate.shaded.io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.quorate.shaded.io.grpc.netty.shaded.io.netty.handler.ssl.OpenSsl;
import java.io.File;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Uses the shaded artifacts beside jetcd, and runs the other applications against its cluster. */
@WithQuorate
class ApplicationsTest {
  private static final Path BIN = Path.of(System.getProperty("java.home"), "bin");

  private final EmbeddedCluster cluster;

  ApplicationsTest(EmbeddedCluster cluster) {
    this.cluster = cluster;
  }

  private static String run(Object... command) throws Exception {
    Process process = new ProcessBuilder(Stream.of(command).map(Object::toString).toList())
        .redirectErrorStream(true)
        .start();
    return new String(process.getInputStream().readAllBytes(), UTF_8);
  }

  private static String libraries(String application) throws Exception {
    return Files.readString(Path.of("..", application, "target", "libraries"));
  }

  private String hello(String classPath) throws Exception {
    return run(BIN.resolve("java"), "-XX:TieredStopAtLevel=1", "-cp", classPath, "shop.Hello", cluster.pdAddresses());
  }

  private String helloWithLibraries(String application) throws Exception {
    return hello("../" + application + "/target/classes" + File.pathSeparator + libraries(application));
  }

  private static void assertGreets(String output) {
    assertTrue(output.lines().anyMatch("hello"::equals), output);
  }

  @Test
  void jetcd(QuorateClient client) throws Exception {
    try (Client etcd = Client.builder().endpoints("http://" + cluster.storeAddress(1)).build()) {
      etcd.getKVClient().put(ByteSequence.from("key", UTF_8), ByteSequence.from("value", UTF_8)).get();
    }
    assertEquals("value", TypedView.strings(client).get("key").orElseThrow());
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void tls(@TempDir Path directory) throws Exception {
    OpenSsl.ensureAvailability();
    Epoll.ensureAvailability();
    Path certificate = directory.resolve("certificate.pem");
    Path key = directory.resolve("key.pem");
    run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=test",
        "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", certificate);
    Server server = NettyServerBuilder.forAddress(
            new InetSocketAddress("127.0.0.1", 0), TlsServerCredentials.create(certificate.toFile(), key.toFile()))
        .build()
        .start();
    ClientConfig config = ClientConfig.of("127.0.0.1:" + server.getPort());
    TlsConfig tls = new TlsConfig(Optional.of(certificate), Optional.empty());
    try (QuorateClient client = QuorateClient.open(config.withTransport(config.transport().withTls(tls)))) {
      // The server has no service, and can say so only after the handshake.
      String response = assertThrows(RuntimeException.class, client.placement().awaitMembers()::join).getMessage();
      assertTrue(response.contains("not of a placement driver"), response);
    } finally {
      server.shutdownNow();
    }
  }

  @Test
  void fatJar() throws Exception {
    assertGreets(hello("../fat-jar/target/fat-jar-1.jar"));
  }

  @Test
  void ownGrpc() throws Exception {
    assertGreets(helloWithLibraries("own-grpc"));
  }

  @Test
  void mixedGrpc() throws Exception {
    String output = helloWithLibraries("mixed-grpc");
    assertTrue(output.contains("mixes versions of gRPC: grpc-api-"), output);
  }

  /** Maven then selects the SDK's version of every jar that the SDK uses. */
  @Test
  void plainSdkBeforeJetcd() throws Exception {
    assertGreets(helloWithLibraries("sdk-before-jetcd"));
  }

  @Test
  void modulePath(@TempDir Path classes) throws Exception {
    String modules = libraries("module-path");
    String descriptor = "../module-path/" + (modules.contains("sdk-shaded") ? "shaded" : "plain") + "/module-info.java";
    String compiled = run(BIN.resolve("javac"), "-d", classes, "-p", modules, descriptor, "../hello/shop/Hello.java");
    assertGreets(compiled
        + run(BIN.resolve("java"), "-p", modules + File.pathSeparator + classes, "-m", "shop/shop.Hello", cluster.pdAddresses()));
  }
}
