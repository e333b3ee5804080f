package io.quorate.repository;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that every relative link in the Markdown pages leads to a file, and to a heading if it
 * names one. A page of the package may link only to files of the package.
 */
class DocumentLinksTest {
  private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s]+)\\)");
  private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^```.*?^```");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ +(.+)$");
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Path DOCS = ROOT.resolve("docs");

  /** What {@code distribution/src/assembly/archive.xml} leaves out of the package. */
  private static final List<Path> FOR_CONTRIBUTORS = Stream.of(
          "architecture.md", "decisions", "jraft.md", "protocols", "testing.md")
      .map(DOCS::resolve)
      .toList();

  @Test
  void relativeLinksResolve() throws IOException {
    List<Path> pages = new ArrayList<>(List.of(
        ROOT.resolve("README.md"),
        ROOT.resolve("CHANGELOG.md"),
        ROOT.resolve("CONTRIBUTING.md"),
        ROOT.resolve("raft/README.md"),
        ROOT.resolve("examples/README.md"),
        ROOT.resolve("bench/README.md"),
        ROOT.resolve("bench/peers/README.md")));
    try (Stream<Path> files = Files.walk(DOCS)) {
      files.filter(DocumentLinksTest::isPage).forEach(pages::add);
    }

    List<String> broken = new ArrayList<>();
    int links = 0;
    for (Path page : pages) {
      Matcher link = LINK.matcher(text(page));
      while (link.find()) {
        if (!link.group(1).contains("://")) {
          links++;
          if (!resolves(page, link.group(1)) || leavesTheArchive(page, link.group(1))) {
            broken.add(ROOT.relativize(page) + " links to " + link.group(1));
          }
        }
      }
    }

    assertThat(links).isPositive();
    assertThat(broken).isEmpty();
  }

  @Test
  void alertsNameExistingPages() throws IOException {
    String alerts =
        Files.readString(Path.of("../distribution/src/files/prometheus/quorate-alerts.yml"));
    assertThat(Pattern.compile("docs/[\\w/-]+\\.md(#[\\w-]+)?").matcher(alerts).results())
        .isNotEmpty()
        .extracting(MatchResult::group)
        .allSatisfy(link -> {
          Path changelog = ROOT.resolve("CHANGELOG.md");
          assertThat(resolves(changelog, link)).as(link).isTrue();
          assertThat(leavesTheArchive(changelog, link)).as(link).isFalse();
        });
  }

  /** The archive has a README of its own, with other headings. */
  private static boolean leavesTheArchive(Path page, String link) {
    return isPackaged(page)
        && !isPackaged(target(page, link))
        && !page.resolveSibling(link).normalize().equals(ROOT.resolve("README.md"));
  }

  private static boolean isPackaged(Path file) {
    return file.equals(ROOT.resolve("CHANGELOG.md"))
        || (file.startsWith(DOCS) && FOR_CONTRIBUTORS.stream().noneMatch(file::startsWith));
  }

  private static Path target(Path page, String link) {
    String file = link.replaceFirst("#.*", "");
    return file.isEmpty() ? page : page.resolveSibling(file).normalize();
  }

  private static boolean isPage(Path file) {
    return file.toString().endsWith(".md");
  }

  private static String text(Path page) throws IOException {
    return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
  }

  private static boolean resolves(Path page, String link) throws IOException {
    int mark = link.indexOf('#');
    Path target = target(page, link);
    if (!Files.exists(target)) {
      return false;
    }
    return mark < 0
        || HEADING
            .matcher(text(target))
            .results()
            .anyMatch(heading -> anchor(heading.group(1)).equals(link.substring(mark + 1)));
  }

  /** Returns the id that GitHub generates for a heading. */
  private static String anchor(String heading) {
    return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-');
  }
}
