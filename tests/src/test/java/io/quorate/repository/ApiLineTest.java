package io.quorate.repository;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Checks that every public type of a published artifact is marked as API or internal
 * (docs/install.md).
 */
class ApiLineTest {
  private static final Set<String> UNPUBLISHED =
      Set.of("bench", "cli", "console", "examples", "history-checker", "lab", "server");
  private static final String API = "Api";
  private static final String INTERNAL = "Internal";

  /** Their Javadoc announces further cases. */
  private static final Set<String> OPEN_TO_NEW_CASES =
      Set.of("io/quorate/client/Operation", "io/quorate/client/OperationKind");

  private static final List<PublicType> TYPES = new ArrayList<>();

  /** A public top-level type, with its own mark or that of its package. */
  private record PublicType(Path file, String packageName, Optional<String> mark) {}

  @BeforeAll
  static void readTypes() throws IOException {
    List<Path> sources = Sources.in("src/main/java");
    sources.removeIf(
        file -> UNPUBLISHED.contains(Sources.ROOT.relativize(file).getName(0).toString()));
    List<CompilationUnitTree> units = Sources.parse(sources);
    Map<String, String> packageMarks = new HashMap<>();
    for (CompilationUnitTree unit : units) {
      mark(unit.getPackageAnnotations())
          .ifPresent(mark -> packageMarks.put(unit.getPackageName().toString(), mark));
    }
    for (CompilationUnitTree unit : units) {
      String name = unit.getPackageName().toString();
      for (Tree declaration : unit.getTypeDecls()) {
        if (declaration instanceof ClassTree type
            && type.getModifiers().getFlags().contains(Modifier.PUBLIC)) {
          TYPES.add(new PublicType(
              Sources.path(unit),
              name,
              mark(type.getModifiers().getAnnotations())
                  .or(() -> Optional.ofNullable(packageMarks.get(name)))));
        }
      }
    }
  }

  @Test
  void everyPublicTypeIsMarked() {
    assertThat(TYPES.stream().filter(type -> type.mark().isEmpty()).map(PublicType::file))
        .as("types that need @Api or @Internal")
        .isEmpty();
  }

  @Test
  void javadocShowsExactlyTheApi() throws IOException {
    Set<String> apiPackages = new TreeSet<>();
    TYPES.stream()
        .filter(type -> type.mark().equals(Optional.of(API)))
        .forEach(type -> apiPackages.add(type.packageName()));
    assertThat(Pattern.compile("<sourceFileInclude>(.*)/\\*\\.java<")
            .matcher(Files.readString(Sources.ROOT.resolve("pom.xml")))
            .results()
            .map(include -> include.group(1).replace('/', '.')))
        .as("packages in the Javadoc of the release profile")
        .containsExactlyInAnyOrderElementsOf(apiPackages);
    for (PublicType type : TYPES) {
      if (type.mark().equals(Optional.of(INTERNAL)) && apiPackages.contains(type.packageName())) {
        assertThat(Files.readString(type.file()))
            .as("%s", type.file())
            .containsPattern("@hidden\\s*\\*/\\s*@Internal\\n");
      }
    }
  }

  /**
   * A new component would break the record patterns of programs, and japicmp does not report it.
   */
  @Test
  void releasedRecordsKeepTheirComponents() throws IOException {
    Map<String, String> released = Releases.classes();
    // The baseline has no constructor of a record that programs get from a builder.
    assertThat(additions(type -> released.getOrDefault(type.name(), "").contains("<init>")
            ? components(type)
            : Stream.empty()))
        .as("components that a released record has gained, beyond those in the changelog")
        .isSubsetOf("io/quorate/client/Compare.created");
  }

  /** A new case would break the exhaustive switches of programs, and japicmp does not report it. */
  @Test
  void releasedSealedTypesAndEnumsKeepTheirCases() throws IOException {
    assertThat(additions(ApiLineTest::cases))
        .as("cases that a released type has gained")
        .allMatch(added -> OPEN_TO_NEW_CASES.contains(added.substring(0, added.indexOf('.'))));
  }

  /** A type with its internal name, and the types of its file. */
  private record Declared(String name, ClassTree tree, List<Declared> file) {}

  /** Returns the parts of API types that no release of the type had, as {@code type.part}. */
  private static List<String> additions(Function<Declared, Stream<String>> parts)
      throws IOException {
    Map<String, String> released = Releases.classes();
    assertThat(released).containsKey("io/quorate/client/TxnOp$Update");
    List<Path> api = TYPES.stream()
        .filter(type -> type.mark().equals(Optional.of(API)))
        .map(PublicType::file)
        .distinct()
        .toList();
    List<String> added = new ArrayList<>();
    for (CompilationUnitTree unit : Sources.parse(api)) {
      List<Declared> file = new ArrayList<>();
      String directory = unit.getPackageName().toString().replace('.', '/') + "/";
      unit.getTypeDecls().forEach(type -> collect(type, directory, file));
      for (Declared type : file) {
        if (released.containsKey(type.name())) {
          parts
              .apply(type)
              .filter(part -> !Releases.hasName(released.get(type.name()), part))
              .forEach(part -> added.add(type.name() + "." + part));
        }
      }
    }
    return added;
  }

  private static void collect(Tree tree, String outer, List<Declared> file) {
    if (tree instanceof ClassTree type) {
      String name = outer + type.getSimpleName();
      file.add(new Declared(name, type, file));
      type.getMembers().forEach(member -> collect(member, name + "$", file));
    }
  }

  private static Stream<VariableTree> fields(Declared type) {
    return type.tree().getMembers().stream()
        .flatMap(
            member -> member instanceof VariableTree field ? Stream.of(field) : Stream.empty());
  }

  private static Stream<String> components(Declared type) {
    return fields(type)
        .filter(field -> type.tree().getKind() == Tree.Kind.RECORD
            && !field.getModifiers().getFlags().contains(Modifier.STATIC))
        .map(field -> field.getName().toString());
  }

  private static Stream<String> cases(Declared type) {
    ClassTree tree = type.tree();
    String name = tree.getSimpleName().toString();
    if (tree.getKind() == Tree.Kind.ENUM) {
      return fields(type)
          .filter(field -> field.getInitializer() instanceof NewClassTree
              && simpleName(field.getType()).equals(name))
          .map(field -> field.getName().toString());
    }
    if (!tree.getModifiers().getFlags().contains(Modifier.SEALED)) {
      return Stream.empty();
    }
    if (!tree.getPermitsClause().isEmpty()) {
      return tree.getPermitsClause().stream().map(ApiLineTest::simpleName);
    }
    return type.file().stream()
        .map(Declared::tree)
        .filter(other -> Stream.concat(
                Stream.ofNullable(other.getExtendsClause()), other.getImplementsClause().stream())
            .anyMatch(parent -> simpleName(parent).equals(name)))
        .map(other -> other.getSimpleName().toString());
  }

  private static String simpleName(Tree type) {
    return type.toString().replaceFirst("<.*", "").replaceFirst(".*\\.", "");
  }

  private static Optional<String> mark(List<? extends AnnotationTree> annotations) {
    return annotations.stream()
        .map(annotation -> annotation.getAnnotationType().toString())
        .filter(name -> name.equals(API) || name.equals(INTERNAL))
        .findFirst();
  }
}
