package io.quorate.cli;

import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.client.KeyValue;
import io.quorate.client.backup.BackupException;
import io.quorate.datamove.Background;
import io.quorate.datamove.archive.ArchiveCheck;
import io.quorate.datamove.storage.DirectoryStorage;
import io.quorate.datamove.storage.StorageException;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.model.KeyRange;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Continues the feeds, the mirror and the archive that {@code build/golden-feeds} made a release
 * begin. They have the keys {@code copied} and {@code changed}, and were killed before
 * {@code missed}.
 */
class ReleasedFeedsIT {
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir
  Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "f29f8852",
        "741beee4",
        "9bba3394",
        "f89d241d",
        "5fa4d630",
        "5d0bccd3",
        "152c0811",
        "37b7c5f8"
      })
  void eachContinuesWithTheChangeThatItHasMissed(String commit) throws IOException {
    ReleasedFiles.unpack(ReleasedFiles.ROOT.resolve(commit).resolve("feeds.zip"), directory);
    try (EmbeddedCluster source = open("source");
        EmbeddedCluster target = open("target");
        EmbeddedCluster restored = open("restored")) {
      long last = source.client().blocking().put(utf8("app/new"), utf8("4")).revision();
      List<String> all = List.of("app/changed=2", "app/copied=1", "app/missed=3", "app/new=4");
      assertThat(keys(source)).isEqualTo(all);

      StringWriter printed = new StringWriter();
      run(
          source,
          "changes app/ --prefix --json --name printed --checkpoint-file "
              + directory.resolve("checkpoint"),
          printed,
          () -> printed.toString().contains("app/new"));
      assertThat(events(printed.toString().lines()))
          .containsExactly("put app/missed", "put app/new");

      Path feed = directory.resolve("feed");
      run(
          source,
          "changes app/ --prefix --to-files " + feed,
          new StringWriter(),
          () -> lines(feed).anyMatch(line -> line.contains("app/new")));
      assertThat(events(lines(feed)))
          .containsExactly("copy app/copied", "put app/changed", "put app/missed", "put app/new");

      // The killed mirror's lock would end with its lease, half a minute from now.
      for (long lease : target.client().leases().list().join()) {
        target.client().leases().revoke(lease).join();
      }
      long copied = revisionOfCopy(target);
      run(
          source,
          "mirror app/ --to " + target.pdAddresses(),
          new StringWriter(),
          () -> keys(target).equals(all));
      assertThat(revisionOfCopy(target)).as("no key is copied again").isEqualTo(copied);

      Path archive = directory.resolve("archive");
      run(source, "archive " + archive, new StringWriter(), () -> restores(archive, last));
      assertThat(archive.resolve("base-2")).doesNotExist();
      CommandRun restore =
          CommandRun.of("restore", archive.toString(), "--pd=" + restored.pdAddresses());
      assertThat(restore.exitCode()).as("%s", restore).isZero();
      assertThat(keys(restored)).isEqualTo(all);
    }
  }

  private EmbeddedCluster open(String name) {
    return EmbeddedCluster.builder().stores(1).dataDir(directory.resolve(name)).start();
  }

  /** Runs a command until the condition holds. */
  private static void run(
      EmbeddedCluster source, String line, StringWriter out, BooleanSupplier done) {
    String[] arguments = (line + " --pd " + source.pdAddresses()).split(" ", -1);
    StringWriter err = new StringWriter();
    Runnable command = () -> {
      int exitCode =
          Quorate.execute(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
      assertThat(done.getAsBoolean())
          .as("%s has ended with %d: %s", line, exitCode, err)
          .isTrue();
    };
    try (Background running = new Background(command::run)) {
      running.until(done::getAsBoolean);
    }
  }

  private static List<String> keys(EmbeddedCluster cluster) {
    return cluster.client().blocking().range(KeyRange.prefix(utf8("app/"))).kvs().stream()
        .map(item -> item.key().toUtf8() + "=" + item.value().toUtf8())
        .toList();
  }

  private static long revisionOfCopy(EmbeddedCluster target) {
    return target
        .client()
        .blocking()
        .get(utf8("app/copied"))
        .map(KeyValue::modRevision)
        .orElseThrow();
  }

  private static boolean restores(Path archive, long revision) {
    try {
      return ArchiveCheck.run(new DirectoryStorage(archive)).restorable().stream()
          .anyMatch(range -> range.to() >= revision);
    } catch (BackupException | StorageException changing) {
      return false;
    }
  }

  private static Stream<String> lines(Path feed) {
    try (Stream<Path> files = Files.list(feed)) {
      StringBuilder text = new StringBuilder();
      for (Path file :
          files.filter(one -> one.toString().endsWith(".jsonl")).sorted().toList()) {
        text.append(Files.readString(file));
      }
      return text.toString().lines();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<String> events(Stream<String> lines) throws IOException {
    try (var all =
        JSON.readerFor(JsonNode.class).<JsonNode>readValues(String.join("\n", lines.toList()))) {
      return all.readAll().stream()
          .filter(event -> event.has("key"))
          .map(event -> event.get("type").asText() + " " + event.get("key").asText())
          .toList();
    }
  }
}
