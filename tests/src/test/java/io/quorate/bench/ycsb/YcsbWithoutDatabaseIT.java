package io.quorate.bench.ycsb;

import static io.quorate.bench.ycsb.YcsbBindingsIT.BASIC_RUN;
import static io.quorate.bench.ycsb.YcsbRunIT.quorate;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.cli.exit.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import site.ycsb.BasicDB;
import site.ycsb.ByteIterator;
import site.ycsb.Status;

/** Runs YCSB in this JVM with bindings that need no database. */
@Isolated("replaces System.out, after which picocli ignores the writer of a command that starts")
@Timeout(300)
class YcsbWithoutDatabaseIT {
  @TempDir
  private Path directory;

  @Test
  void scansRunUntilTheirTimeIsOverWithoutALimitOfOperations() {
    assertThat(quorate(
            0,
            "bench ycsb -t -db site.ycsb.BasicDB -p basicdb.verbose=false -p basicdb.simulatedelay=2"
                + " --workload e --records 1000 --operations 0 --warmup 1 --seconds 4 -threads 2"))
        .containsPattern("\nscan +[1-9]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"hdrhistogram", "histogram", "timeseries", "raw"})
  void everyMeasurementTypeGivesAPage(String type) {
    Path page = directory.resolve("page.html");
    String output = quorate(
        0,
        BASIC_RUN + " --operations 50 -p measurement.trackjvm=true -p measurementtype=" + type,
        "--html",
        page);
    assertThat(ResultPage.read(page).get(0).table())
        .containsPattern("\nread +50 +\\d")
        .contains("client's heap in MB")
        .doesNotContain("used_mem", "NaN", "bucket");
    assertThat(output.lines().filter(line -> line.matches("READ,\\d+,\\d+")))
        .hasSize(type.equals("raw") ? 50 : 0);
  }

  @Test
  void jsonHasOnlyTheMeasuredOperations() throws IOException {
    String output =
        quorate(0, BASIC_RUN + " --operations 30 --rate 100 --warmup 1 --json -p status=false");
    assertThat(new ObjectMapper().readTree(output))
        .filteredOn(row -> row.path("measurement").asText().equals("Operations"))
        .singleElement()
        .satisfies(row -> assertThat(row.path("value").asInt()).isEqualTo(30));
  }

  @Test
  void failsIfTheBindingThrows() {
    assertThat(quorate(
            ExitCode.NO,
            "bench ycsb run --workload c -threads 1 -db",
            ThrowingBinding.class.getName()))
        .contains("broken binding", "completed no operation");
  }

  /** Throws at each read. */
  public static final class ThrowingBinding extends BasicDB {
    @Override
    public Status read(
        String table, String key, Set<String> fields, Map<String, ByteIterator> result) {
      throw new IllegalStateException("broken binding");
    }
  }
}
