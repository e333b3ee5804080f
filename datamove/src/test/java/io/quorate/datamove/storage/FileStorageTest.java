package io.quorate.datamove.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.datamove.storage.FileStorage.Entry;
import io.quorate.datamove.storage.FileStorage.NewFile;
import io.quorate.datamove.storage.FileStorage.WriterLock;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** What backups and archives need of a storage, in a directory and on an S3 server. */
class FileStorageTest {
  /** A size that needs several parts and does not fill the last one. */
  private static final int LARGE = 2 * S3Upload.PART_BYTES + 1_000_000;

  @TempDir
  static Path directory;

  private static S3Server server;

  enum Kind {
    DIRECTORY,
    S3;

    FileStorage open(String name) {
      return this == S3 ? server.storage(name) : new DirectoryStorage(directory.resolve(name));
    }
  }

  @BeforeAll
  static void start() throws Exception {
    server = new S3Server(directory);
  }

  @AfterAll
  static void stop() throws Exception {
    server.stop();
  }

  private static byte[] bytes(int size) {
    byte[] bytes = new byte[size];
    new Random(size).nextBytes(bytes);
    return bytes;
  }

  private static byte[] read(FileStorage storage, String name) throws IOException {
    try (InputStream in = storage.read(name)) {
      return in.readAllBytes();
    }
  }

  private static void write(FileStorage storage, String name, byte[] content) {
    try (NewFile file = storage.create(name)) {
      for (int from = 0; from < content.length; from += 3_000_001) {
        file.write(Arrays.copyOfRange(content, from, Math.min(content.length, from + 3_000_001)));
      }
      file.finish();
    }
  }

  @ParameterizedTest
  @EnumSource
  void filesAreReadBackListedAndDeleted(Kind kind) throws Exception {
    FileStorage storage = kind.open("files");
    assertThat(storage.list()).isEmpty();
    write(storage, "empty", new byte[0]);
    write(storage, "large", bytes(LARGE));
    write(storage.folder("inner"), "small", bytes(10));
    storage.put("text", "first".getBytes(StandardCharsets.UTF_8));
    storage.put("text", "second".getBytes(StandardCharsets.UTF_8));
    storage.sync();

    assertThat(read(storage, "empty")).isEmpty();
    assertThat(read(storage, "large")).isEqualTo(bytes(LARGE));
    assertThat(read(storage.folder("inner"), "small")).isEqualTo(bytes(10));
    assertThat(read(storage, "text")).asString().isEqualTo("second");
    assertThat(storage.list())
        .containsExactlyInAnyOrder(
            new Entry("empty", false, 0),
            new Entry("large", false, LARGE),
            new Entry("inner", true, 0),
            new Entry("text", false, 6));
    assertThat(kind.open("file").list()).as("a name that only begins the same").isEmpty();

    storage.folder("inner").deleteAll();
    storage.delete("large");
    storage.delete("missing");
    assertThat(storage.list()).extracting(Entry::name).containsExactlyInAnyOrder("empty", "text");
    assertThatThrownBy(() -> storage.read("large").close())
        .isInstanceOf(StorageException.Missing.class);
  }

  @ParameterizedTest
  @EnumSource
  void anUnfinishedFileDoesNotRemain(Kind kind) {
    FileStorage storage = kind.open("unfinished");
    try (NewFile file = storage.create("file")) {
      file.write(bytes(LARGE));
    }
    assertThat(storage.list()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void anExistingFileIsNotReplaced(Kind kind) throws Exception {
    FileStorage storage = kind.open("existing");
    write(storage, "file", bytes(10));
    assertThatThrownBy(() -> write(storage, "file", bytes(20)))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("already exists");
    assertThat(read(storage, "file")).isEqualTo(bytes(10));
  }

  @Test
  void aDirectoryHasOneWriter() {
    FileStorage storage = Kind.DIRECTORY.open("locked");
    try (WriterLock lock = storage.lock("lock")) {
      assertThatThrownBy(() -> storage.lock("lock").close())
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("stop it first");
      lock.check();
    }
    storage.lock("lock").close();
  }

  /** The machine of the first writer may be lost: nothing can tell. */
  @Test
  void aNewWriterTakesOverABucket() {
    FileStorage storage = Kind.S3.open("locked");
    WriterLock first = storage.lock("lock");
    first.check();
    try (WriterLock second = storage.lock("lock")) {
      assertThatThrownBy(first::check).isInstanceOf(LockLostException.class);
      first.close();
      second.check();
    }
    assertThat(storage.list()).isEmpty();
  }

  /** A proxy responds with a plain 404 while it has no route to the server. */
  @Test
  void everyRequestOutlastsAProxyWithoutARoute() throws Exception {
    List<String> lines = new CopyOnWriteArrayList<>();
    Set<String> refused = ConcurrentHashMap.newKeySet();
    HttpServer proxy =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    AtomicInteger requests = new AtomicInteger();
    proxy.createContext("/", call -> {
      call.getRequestBody().readAllBytes();
      String path = call.getRequestURI().getPath();
      String method = call.getRequestMethod();
      if (requests.incrementAndGet() % 2 == 1) {
        refused.add(method);
        respond(call, 404, "404 page not found");
      } else if (method.equals("GET") && path.endsWith("/absent")) {
        respond(call, 404, "<Error><Code>NoSuchKey</Code></Error>");
      } else if (path.endsWith("/present")) {
        respond(call, 200, "content");
      } else {
        respond(
            call,
            200,
            "<Result><UploadId>1</UploadId><Contents><Key>here/present</Key><Size>7</Size></Contents></Result>");
      }
    });
    proxy.start();
    try {
      FileStorage storage = at("http://127.0.0.1:" + proxy.getAddress().getPort(), lines::add);
      assertThat(read(storage, "present")).asString().isEqualTo("content");
      assertThat(storage.list()).containsExactly(new Entry("present", false, 7));
      assertThatThrownBy(() -> read(storage, "absent"))
          .isInstanceOf(StorageException.Missing.class);
      assertThatThrownBy(() -> write(storage, "present", bytes(1)))
          .hasMessageContaining("already exists");
      write(storage, "absent", bytes(1));
      storage.delete("absent");
      assertThat(refused).containsExactlyInAnyOrder("GET", "PUT", "DELETE");
      assertThat(lines)
          .hasSize(requests.get() / 2)
          .allMatch(line -> line.startsWith("waiting for the storage: cannot "));
    } finally {
      proxy.stop(0);
    }
  }

  private static void respond(HttpExchange call, int status, String body) throws IOException {
    call.sendResponseHeaders(status, body.length());
    call.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
    call.close();
  }

  @ParameterizedTest
  @CsvSource({
    "404,,true", "404,NotFound,true", "404,NoSuchKey,false", "404,NoSuchBucket,false",
    "502,,true", "503,SlowDown,true", "400,RequestTimeout,true", "403,AccessDenied,false",
    "501,NotImplemented,false", "507,,false"
  })
  void onlyAnOutageIsWaitedOut(int status, String code, boolean temporary) {
    AwsServiceException failure = AwsServiceException.builder()
        .statusCode(status)
        .awsErrorDetails(AwsErrorDetails.builder().errorCode(code).build())
        .build();
    assertThat(S3Errors.isTemporary(failure)).isEqualTo(temporary);
    assertThat(S3Errors.of("read", "b", failure) instanceof StorageException.Missing)
        .isEqualTo("NoSuchKey".equals(code));
  }

  @Test
  void errorsIncludeARemedy() {
    FileStorage missing = at(server.endpoint());
    assertThatThrownBy(missing::list)
        .hasMessageContaining("cannot list s3://nothing/here")
        .hasMessageContaining("there is no bucket nothing");
  }

  /** Servers close connections whose reader is slow, and networks fail. */
  @Test
  void aLostConnectionIsContinued() throws Exception {
    byte[] content = bytes(100_000);
    List<String> ranges = new CopyOnWriteArrayList<>();
    HttpServer losing =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    losing.createContext("/", exchange -> {
      String range = exchange.getRequestHeaders().getFirst("Range");
      ranges.add(String.valueOf(range));
      int from = range == null ? 0 : Integer.parseInt(range.replaceAll("\\D", ""));
      exchange.getResponseHeaders().add("ETag", "\"1\"");
      exchange.sendResponseHeaders(range == null ? 200 : 206, content.length - from);
      exchange.getResponseBody().write(content, from, Math.min(40_000, content.length - from));
      exchange.getResponseBody().flush();
      exchange.close();
    });
    losing.start();
    try {
      assertThat(read(at("http://127.0.0.1:" + losing.getAddress().getPort()), "file"))
          .isEqualTo(content);
      assertThat(ranges).containsExactly("null", "bytes=40000-", "bytes=80000-");
    } finally {
      losing.stop(0);
    }
  }

  private static FileStorage at(String endpoint) {
    return at(endpoint, line -> {});
  }

  private static FileStorage at(String endpoint, Consumer<String> lines) {
    return new S3Settings(Optional.of(URI.create(endpoint)), Optional.empty(), false)
        .open(S3Location.parse("s3://nothing/here"), lines);
  }

  @Test
  void aLinkToADirectoryIsADirectory() throws Exception {
    Path real = Files.createDirectories(directory.resolve("real"));
    FileStorage storage =
        new DirectoryStorage(Files.createSymbolicLink(directory.resolve("link"), real));
    write(storage, "file", bytes(10));
    assertThat(real.resolve("file")).exists();
  }

  @Test
  void placesInABucketAreParsed() {
    List<String> texts = new ArrayList<>();
    for (String text : List.of("s3://b", "s3://b/", "s3:/b/a", "s3://b/a/", "s3://b//a//c")) {
      texts.add(S3Location.parse(text).prefix());
    }
    assertThat(texts).containsExactly("", "", "a/", "a/", "a/c/");
    assertThat(S3Location.parse(Path.of("s3://b/a").toString())).hasToString("s3://b/a");
    assertThatThrownBy(() -> S3Location.parse("s3://"))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
