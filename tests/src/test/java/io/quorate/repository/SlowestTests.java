package io.quorate.repository;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/** Prints the ten slowest test classes of a build, from the reports of all modules. */
public final class SlowestTests {
  private static final int SHOWN = 10;

  private record TestClass(String name, double seconds) {}

  private SlowestTests() {}

  /** The arguments are the root of the repository and the start of the build. */
  public static void main(String[] arguments) throws IOException, XMLStreamException {
    slowest(Path.of(arguments[0]), Instant.parse(arguments[1])).forEach(System.out::println);
  }

  /** Returns the lines to print. Reports of earlier builds do not count. */
  static List<String> slowest(Path root, Instant buildStart)
      throws IOException, XMLStreamException {
    List<TestClass> classes = new ArrayList<>();
    for (Path report : reports(root)) {
      if (!Files.getLastModifiedTime(report).toInstant().isBefore(buildStart)) {
        classes.add(read(report));
      }
    }
    if (classes.isEmpty()) {
      return List.of();
    }
    return Stream.concat(
            Stream.of("Slowest of " + classes.size() + " test classes:"),
            classes.stream()
                .sorted(Comparator.comparingDouble(TestClass::seconds).reversed())
                .limit(SHOWN)
                .map(
                    test -> String.format(Locale.ROOT, "%7.1f s  %s", test.seconds(), test.name())))
        .toList();
  }

  private static List<Path> reports(Path root) throws IOException {
    List<Path> reports = new ArrayList<>();
    for (Path module : list(root)) {
      for (String plugin : List.of("surefire", "failsafe")) {
        list(module.resolve("target/" + plugin + "-reports")).stream()
            .filter(file -> file.getFileName().toString().matches("TEST-.*\\.xml"))
            .forEach(reports::add);
      }
    }
    return reports;
  }

  private static List<Path> list(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    }
  }

  private static TestClass read(Path report) throws IOException, XMLStreamException {
    try (InputStream in = Files.newInputStream(report)) {
      XMLStreamReader suite = XMLInputFactory.newDefaultFactory().createXMLStreamReader(in);
      suite.nextTag();
      return new TestClass(
          suite.getAttributeValue(null, "name"),
          Double.parseDouble(suite.getAttributeValue(null, "time")));
    }
  }
}
