package io.quorate.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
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
import java.util.regex.Pattern;
import javax.lang.model.element.Modifier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks that every public type of a published artifact is marked as API or internal (docs/install.md). */
class ApiLineTest {
  private static final Set<String> UNPUBLISHED =
      Set.of("bench", "cli", "console", "distribution", "soak");
  private static final String API = "Api";
  private static final String INTERNAL = "Internal";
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

  /** A new component would break the record patterns of programs, and japicmp does not report it. */
  @Test
  void releasedRecordsKeepTheirComponents() throws IOException {
    List<String> added = new ArrayList<>();
    Map<String, String> released = Releases.classes();
    List<Path> api = TYPES.stream()
        .filter(type -> type.mark().equals(Optional.of(API)))
        .map(PublicType::file)
        .distinct()
        .toList();
    for (CompilationUnitTree unit : Sources.parse(api)) {
      String directory = unit.getPackageName().toString().replace('.', '/') + "/";
      unit.getTypeDecls().forEach(type -> findNewComponents(type, directory, released, added));
    }
    assertThat(released).containsKey("io/quorate/client/TxnOp$Update");
    assertThat(added).as("components that a released record has gained").isEmpty();
  }

  private static void findNewComponents(
      Tree tree, String outer, Map<String, String> released, List<String> added) {
    if (!(tree instanceof ClassTree type)) {
      return;
    }
    String name = outer + type.getSimpleName();
    for (Tree member : type.getMembers()) {
      findNewComponents(member, name + "$", released, added);
      if (type.getKind() == Tree.Kind.RECORD
          && released.containsKey(name)
          && member instanceof VariableTree field
          && !field.getModifiers().getFlags().contains(Modifier.STATIC)
          // A class file has the length of each name before it.
          && !released
              .get(name)
              .contains((char) field.getName().length() + field.getName().toString())) {
        added.add(name + "." + field.getName());
      }
    }
  }

  private static Optional<String> mark(List<? extends AnnotationTree> annotations) {
    return annotations.stream()
        .map(annotation -> annotation.getAnnotationType().toString())
        .filter(name -> name.equals(API) || name.equals(INTERNAL))
        .findFirst();
  }
}
