import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/** Selects the tests of a release that use only what it offered, and judges their results. Run by build/released-tests. */
final class ReleasedTests {
  private static final Pattern SUBJECT = Pattern.compile("io/quorate/(client|embedded|cli)/[\\w/]*(Test|IT)");

  /** These check the sources, formats, costs or memory of their own release, or they compare it with etcd. */
  private static final Pattern OTHER_SUBJECT = Pattern.compile(".*/(LayersTest|GoldenClusterIT|FeatureLevelIT|StoreMemoryIT|EtcdFuzzIT|cost/.*|differential/.*|access/.*|proof/(?!ManualPagesIT|BackupIT|BadInputIT).*)");

  /** Internal types with which tests run a command, or prepare a cluster. They assert nothing about them. */
  private static final Set<String> FIXTURES = Set.of(
      "Quorate", "ExitCode", "ClusterHost", "ClusterLayout", "ProcessHost", "MemoryBudget", "StoreAddresses", "SplitKeys", "Futures", "Termination", "FreePorts", "Protocol", "Callers", "AuthError",
      "CommitStep", "LockResolver", "StoreEngine", "RegionHost", "LeaseRecord", "NamespaceKeys", "WatchClient");

  private static final Pattern TYPE = Pattern.compile("io[/.]quorate(?:[/.][a-z]\\w*)*[/.][A-Z]\\w*");
  private static final Pattern LINKAGE = Pattern.compile("java\\.lang\\.(NoSuch(Method|Field)|NoClassDefFound|AbstractMethod|IllegalAccess|IncompatibleClassChange)Error: .*");

  private final Path release;

  /** The class files of the product, by the names of their types. */
  private final Map<String, Path> product = new TreeMap<>();

  private ReleasedTests(Path release) throws IOException {
    this.release = release;
    try (Stream<Path> modules = Files.list(release)) {
      for (Path module : modules.toList()) {
        product.putAll(classes(module.resolve("target/classes")));
      }
    }
  }

  public static void main(String[] args) throws Exception {
    ReleasedTests tests = new ReleasedTests(Path.of(args[1]));
    boolean passed = args[0].equals("select")
        ? tests.select(List.of(args).subList(2, args.length))
        : tests.judge(Path.of(args[2]), Path.of(args[3]));
    System.exit(passed ? 0 : 1);
  }

  private static Map<String, Path> classes(Path root) throws IOException {
    Map<String, Path> classes = new TreeMap<>();
    if (Files.isDirectory(root)) {
      try (Stream<Path> files = Files.walk(root)) {
        files.filter(file -> file.toString().endsWith(".class"))
            .forEach(file -> classes.put(root.relativize(file).toString().replaceFirst("\\.class$", ""), file));
      }
    }
    return classes;
  }

  private static String simpleName(String type) {
    return type.replaceFirst(".*[/.]", "");
  }

  /** Returns the types of the product that a text names, and that the release did not offer. */
  private List<String> internalTypes(String text) throws IOException {
    List<String> internal = new ArrayList<>();
    for (String type : TYPE.matcher(text).results().map(found -> found.group().replace('.', '/')).distinct().toList()) {
      if (product.containsKey(type) && !isOffered(type)) {
        internal.add(simpleName(type));
      }
    }
    return internal;
  }

  /** The messages of the protocol are offered, and public types with the mark Api, or in a package with it. */
  private boolean isOffered(String type) throws IOException {
    if (type.startsWith("io/quorate/proto/")) {
      return true;
    }
    Path file = product.get(type);
    Path source = Path.of(file.toString().replace("/target/classes/", "/src/main/java/").replaceFirst("class$", "java"));
    Path ofPackage = source.resolveSibling("package-info.java");
    List<String> lines = Files.exists(source) ? Files.readAllLines(source) : List.of();
    return lines.stream().anyMatch(line -> line.startsWith("public "))
        && !lines.contains("@Internal")
        && (lines.contains("@Api") || (Files.exists(ofPackage) && Files.readAllLines(ofPackage).contains("@Api")));
  }

  /** Prints the module and the name of each test class whose own code names no internal type but the fixtures. */
  private boolean select(List<String> wanted) throws IOException {
    List<String> missing = new ArrayList<>(wanted);
    int selected = 0;
    for (String module : List.of("client-sdk", "tests")) {
      Map<String, Path> classes = classes(release.resolve(module + "/target/test-classes"));
      for (String test : classes.keySet()) {
        if (!SUBJECT.matcher(test).matches() || OTHER_SUBJECT.matcher(test).matches() || !(wanted.isEmpty() || wanted.contains(simpleName(test)))) {
          continue;
        }
        StringBuilder code = new StringBuilder();
        for (String part : classes.keySet()) {
          code.append(part.equals(test) || part.startsWith(test + "$") ? Files.readString(classes.get(part), ISO_8859_1) : "");
        }
        if (FIXTURES.containsAll(internalTypes(code.toString()))) {
          System.out.println(module + " " + test.replace('/', '.'));
          missing.remove(simpleName(test));
          selected++;
        }
      }
    }
    missing.forEach(name -> System.err.println("released-tests: " + name + " is no test of the release that uses only what it offered"));
    return selected > 0 && missing.isEmpty();
  }

  /** Prints each test that has not passed, and returns whether none of them is a break. */
  private boolean judge(Path results, Path list) throws Exception {
    String version = Pattern.compile("<version>(\\d+\\.\\d+)").matcher(Files.readString(release.resolve("pom.xml"))).results().findFirst().orElseThrow().group(1);
    Map<String, String> excused = new TreeMap<>();
    for (String line : Files.readAllLines(list)) {
      String[] words = line.split(" +", 3);
      if (words.length == 3 && words[0].equals(version)) {
        excused.put(words[1], words[2]);
      }
    }
    Map<String, Integer> counts = new TreeMap<>(Map.of("passed", 0, "BREAK", 0));
    for (String line : Files.readAllLines(results.resolve("selected"))) {
      String type = line.substring(line.indexOf(' ') + 1);
      Path report = results.resolve(type).resolve("TEST-junit-jupiter.xml");
      if (!Files.exists(report)) {
        System.out.println("BREAK " + simpleName(type) + ": its JVM ended without a report");
        counts.merge("BREAK", 1, Integer::sum);
        continue;
      }
      NodeList cases = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(report.toFile()).getElementsByTagName("testcase");
      for (int i = 0; i < cases.getLength(); i++) {
        counts.merge(judge(simpleName(type), (Element) cases.item(i), excused), 1, Integer::sum);
      }
    }
    System.out.println("tests of release " + version + ": " + counts);
    return counts.get("BREAK") == 0 && counts.get("passed") > 0;
  }

  private String judge(String type, Element test, Map<String, String> excused) throws IOException {
    Optional<String> failure = Stream.of("failure", "error")
        .flatMap(tag -> Stream.ofNullable(test.getElementsByTagName(tag).item(0)))
        .map(node -> node.getTextContent().strip())
        .findFirst();
    if (failure.isEmpty()) {
      return test.getElementsByTagName("skipped").getLength() == 0 ? "passed" : "skipped";
    }
    String name = type + "#" + test.getAttribute("name").replaceFirst("\\(.*", "");
    Optional<String> linkage = LINKAGE.matcher(failure.get()).results().map(MatchResult::group).findFirst();
    String verdict = "BREAK";
    String detail = failure.get().replaceAll("\\s+", " ");
    if (excused.containsKey(name)) {
      verdict = "listed";
      detail = excused.get(name);
    } else if (linkage.isPresent() && isOfInternalType(linkage.get())) {
      verdict = "not offered";
      detail = linkage.get();
    }
    System.out.println(verdict + " " + name + ": " + detail.substring(0, Math.min(300, detail.length())));
    return verdict;
  }

  /** A missing member of an offered type is a break, whatever its result and its parameters are. */
  private boolean isOfInternalType(String error) throws IOException {
    String owner = error.replaceFirst("^[^']*'\\S+ (\\S+)\\(.*", "$1");
    return !internalTypes(owner).isEmpty();
  }
}
