package io.quorate.cli.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class DifferencesTest {
  private static final Path PAGE = Path.of("..", "docs", "protocols", "etcd.md");
  private static final String HEAD = "| in Quorate | reason |\n|---|---|\n";

  @Test
  void theManualListsExactlyTheIntendedDifferences() throws IOException {
    String rows = Differences.ALL.stream()
        .map(each -> "| " + each.what() + " | " + each.reason() + " |")
        .collect(Collectors.joining("\n"));
    String page = Files.readString(PAGE);
    int start = page.indexOf(HEAD) + HEAD.length();
    int end = page.indexOf("\n\n", start);
    if (Boolean.getBoolean("quorate.update.docs")) {
      Files.writeString(PAGE, page.substring(0, start) + rows + page.substring(end));
    } else {
      assertThat(page.substring(start, end))
          .as("run this test with -Dquorate.update.docs=true")
          .isEqualTo(rows);
    }
  }

  @Test
  void everyMethodButRangeStreamIsAlsoCalledByHttp() {
    assertThat(Methods.names())
        .filteredOn(method -> Methods.paths(method).isEmpty())
        .containsExactly("RangeStream");
  }
}
