package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.auth.ClusterKey;
import io.quorate.cli.exit.ExitCode;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.model.Bytes;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes with the launcher into a cluster of one store, and inspects the stopped cluster. */
class StoredBytesIT {
  private static final Bytes KEY = Bytes.utf8("köln");

  @TempDir
  private Path directory;

  private static String quorate(int exitCode, Object... arguments) {
    StringWriter text = new StringWriter();
    PrintWriter writer = new PrintWriter(text, true);
    assertThat(Quorate.execute(
            writer, writer, Stream.of(arguments).map(Object::toString).toArray(String[]::new)))
        .as(text.toString())
        .isEqualTo(exitCode);
    return text.toString();
  }

  @Test
  void bytesAreKeptFromTheShellToTheDisk() throws Exception {
    Path store = directory.resolve("store-1");
    Path pd = directory.resolve("pd-1");
    try (EmbeddedCluster cluster = EmbeddedCluster.builder()
        .pds(1)
        .stores(1)
        .splitKeys("m")
        .clusterKey(ClusterKey.random())
        .dataDir(directory)
        .start()) {
      Launcher.Ended ended = Launcher.shell(
          Map.of(
              "LC_ALL",
              "C",
              "QUORATE_PD",
              "http://" + cluster.pdAddresses(),
              "Q",
              Launcher.SCRIPT.toString()),
          """
          "$Q" put $'k\\303\\266ln' $'@\\377\\376' --timeout 1m30s > /dev/null
          "$Q" get $'k\\303\\266ln' -n --timeout 1m30s | od -An -tx1 | tr -d ' '
          """);
      assertThat(ended).isEqualTo(new Launcher.Ended(0, "40fffe\n"));
      assertThat(cluster.client().delete(KEY).join().deleted()).isOne();
      wrongPasswordIsRefused("--pd=" + cluster.pdAddresses());
      assertThat(quorate(ExitCode.NOT_STARTED, "inspect", store)).contains("is in use");
      cluster.killStore(1);
    }
    Map<Path, String> before = files();
    List<String> regions = quorate(ExitCode.OK, "inspect", store).lines().toList();
    assertThat(regions).hasSize(2).allMatch(line -> line.contains(" voted_for=1 "));
    String first = regions.stream()
        .filter(line -> line.endsWith("start= end=m"))
        .findFirst()
        .orElseThrow();
    assertThat(quorate(ExitCode.OK, "inspect", store, "--log", first.split("[= ]", -1)[1]))
        .containsSubsequence("voters=[1]", "Put[", "k\\xc3\\xb6ln", "Delete");
    assertThat(quorate(ExitCode.OK, "inspect", store, "--key", "köln").lines())
        .satisfiesExactly(
            line -> assertThat(line).endsWith("deleted=true"),
            line -> assertThat(line).endsWith("value=@\\xff\\xfe"));
    assertThat(quorate(ExitCode.NO, "inspect", store, "--key", "k")).isEmpty();
    assertThat(quorate(ExitCode.OK, "inspect", pd, "--json")).startsWith("{\"group\":1,\"term\":");
    assertThat(quorate(ExitCode.OK, "inspect", pd, "--log", 1, "--from", 1, "--limit", 1000))
        .contains("RegisterStore", "content=ChangeAuth\n");
    assertThat(quorate(ExitCode.NOT_STARTED, "inspect", directory))
        .contains("no readable database");
    assertThat(files()).isEqualTo(before);
  }

  private static void wrongPasswordIsRefused(String pd) {
    quorate(ExitCode.OK, "user", "add", "root:right", pd, "--timeout=60s");
    quorate(ExitCode.OK, "user", "grant-role", "root", "root", pd, "--timeout=60s");
    quorate(ExitCode.OK, "auth", "enable", pd, "--timeout=60s");
    assertThat(quorate(ExitCode.REFUSED, "get", "k", "--user=root:wrong", pd, "--timeout=60s"))
        .contains("wrong user name or password");
  }

  private Map<Path, String> files() throws IOException {
    Map<Path, String> states = new TreeMap<>();
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path file : all.toList()) {
        states.put(file, Files.size(file) + " " + Files.getLastModifiedTime(file));
      }
    }
    return states;
  }
}
