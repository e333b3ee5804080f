package io.quorate.bench.ycsb;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import site.ycsb.workloads.CoreWorkload;

class YcsbSettingsTest {
  private static final String FILE = """
      # Größe: 1 KB
      recordcount=1000
      operationcount=500
      workload=site.ycsb.workloads.CoreWorkload
      dataintegrity=true
      requestdistribution=zipfian
      """;

  @TempDir
  private Path directory;

  static YcsbSettings parse(String... arguments) {
    return CommandLine.populateCommand(new WorkloadOptions(), arguments)
        .runs(List.of())
        .firstEntry()
        .getValue();
  }

  private String file(byte[] content) throws IOException {
    return Files.write(directory.resolve("workload"), content).toString();
  }

  @Test
  void everyPropertyOfTheCoreWorkloadIsKnown() throws IllegalAccessException {
    int names = 0;
    for (Field field : CoreWorkload.class.getFields()) {
      if (!field.getName().endsWith("_DEFAULT")) {
        names++;
        assertThat((String) field.get(null)).matches(YcsbProperties::isKnown);
      }
    }
    assertThat(names).isGreaterThan(25);
  }

  @Test
  void aFileHasTheDefaultsOfYcsbAndTheCommandItsOwn() throws IOException {
    assertThat(parse("-P", file(FILE.getBytes(UTF_8))).publishable())
        .containsEntry("fieldcount", "10")
        .containsEntry("fieldlength", "100")
        .containsEntry("readproportion", "0.95");
    assertThat(parse().publishable())
        .containsEntry("fieldcount", "1")
        .containsEntry("fieldlength", "256")
        .containsEntry("readproportion", "0.5");
  }

  @Test
  void theCommandLineReplacesTheFile() throws IOException {
    String file = file(FILE.getBytes(UTF_8));
    assertThat(parse("-p", "recordcount=7", "-P", file, "-threads", "3", "-target", "9", "-s")
            .publishable())
        .containsEntry("recordcount", "7")
        .containsEntry("operationcount", "500")
        .containsEntry("threadcount", "3")
        .containsEntry("target", "9");
    assertThat(parse("--workload", "e", "--property", "scanproportion=0").publishable())
        .containsEntry("scanproportion", "0");
  }

  @Test
  void filesAreReadAsPeopleSaveThem() throws IOException {
    Properties expected = parse("-P", file(FILE.getBytes(UTF_8))).properties();
    for (byte[] variant : List.of(
        FILE.getBytes(UTF_16),
        ("\ufeff" + FILE.replace("\n", "\r\n")).getBytes(UTF_8),
        FILE.replace("\n", " \t\n   ").replace("=", " = ").getBytes(UTF_8),
        FILE.replace("\n", " # note\n").getBytes(UTF_8),
        FILE.replaceAll("=(.*)", ": \"$1\"").strip().getBytes(UTF_8),
        FILE.replace("true", "TRUE").replace("site.", "com.yahoo.").getBytes(UTF_8))) {
      assertThat(parse("-P", file(variant)).properties()).isEqualTo(expected);
    }
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      recordcount=1,000,000            | line 7: recordcount must be a whole number
      operationcount=3000000000        | line 7: operationcount must be a whole number
      readproportion=0,5               | line 7: readproportion must be a number
      writeallfields=yes               | line 7: writeallfields must be one of true, false
      insertorder=random               | line 7: insertorder must be one of hashed, ordered
      recordcuont=5                    | line 7: 'recordcuont' is not a property
      ReadProportion=1                 | did you mean 'readproportion'?
      quorate.address=x                | 'quorate.address' is not a property
      workload=my.Workload             | line 7: 'workload' must be site.ycsb.workloads.Core
      fieldlengthdistribution=uniform  | must be constant with dataintegrity=true
      insertstart=1000                 | must not exceed recordcount
      insertcount=1001                 | must not exceed recordcount
      minscanlength=1001               | must not exceed maxscanlength
      """)
  void whatYcsbWouldIgnoreOrMisreadIsRefused(String line, String message) throws IOException {
    String file = file((FILE + line).getBytes(UTF_8));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> parse("-P", file))
        .withMessageContaining(message);
  }

  @Test
  void twoValuesOnTheCommandLineAreRefused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> parse("--records", "5", "-p", "recordcount=6"))
        .withMessageContaining("contradicts --records");
  }

  @Test
  void propertiesOfBindingsArePassedOnButNotPublished() {
    YcsbSettings settings = parse("-db", "x.Y", "-p", "db.passwd=s", "-p", "quorate.user=a:s");
    assertThat(settings.ofBindings()).containsOnlyKeys("db.passwd", "quorate.user");
    assertThat(settings.publishable()).doesNotContainKeys("db.passwd", "quorate.user");
  }

  @Test
  void filesOfOtherBindingsAndVersionsAreAccepted() throws IOException {
    String others = "workload=core\nmaxscanrate=0\nmongodb.url=mongodb://localhost/ycsb?w=1\n";
    YcsbSettings settings = parse("-P", file((FILE + others).getBytes(UTF_8)));
    assertThat(settings.unknown()).map(Setting::name).containsExactly("maxscanrate", "mongodb.url");
    assertThat(settings.find("workload")).contains(YcsbProperties.CORE_WORKLOAD);
  }
}
