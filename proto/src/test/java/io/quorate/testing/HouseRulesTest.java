package io.quorate.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LineMap;
import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Checks rules for the sources of all modules: main files stay under 500 lines, and methods under 60. */
class HouseRulesTest {
  private static final int FILE_LINES_MAX = 500;
  private static final int METHOD_LINES_MAX = 60;

  @Test
  void filesAndMethodsStaySmall() throws IOException {
    Path root = Sources.ROOT;
    List<Path> sources = Sources.in("src/main/java");

    List<String> offences = new ArrayList<>();
    for (Path source : sources) {
      int lines = Files.readAllLines(source).size();
      if (lines >= FILE_LINES_MAX) {
        offences.add(root.relativize(source) + " has " + lines + " lines");
      }
    }
    offences.addAll(longMethods(root, sources));
    assertThat(offences).isEmpty();
  }

  /** JDK 23 and later warn of a Javadoc comment without a declaration. This finds it on every JDK. */
  @Test
  void noJavadocCommentFollowsAnother() throws IOException {
    Pattern twoComments = Pattern.compile("\\*/\\s*\\n\\s*/\\*\\*");
    List<Path> sources = Sources.in("src/main/java");
    sources.addAll(Sources.in("src/test/java"));

    List<Path> offences = new ArrayList<>();
    for (Path source : sources) {
      if (twoComments.matcher(Files.readString(source)).find()) {
        offences.add(source);
      }
    }
    assertThat(offences).isEmpty();
  }

  private static List<String> longMethods(Path root, List<Path> sources) throws IOException {
    List<String> offences = new ArrayList<>();
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
      JavacTask task = (JavacTask) compiler.getTask(
          null, files, null, List.of(), null, files.getJavaFileObjectsFromPaths(sources));
      SourcePositions positions = Trees.instance(task).getSourcePositions();
      for (CompilationUnitTree unit : task.parse()) {
        LineMap map = unit.getLineMap();
        new TreeScanner<@Nullable Void, @Nullable Void>() {
          @Override
          public @Nullable Void visitMethod(MethodTree method, @Nullable Void unused) {
            long first = map.getLineNumber(positions.getStartPosition(unit, method));
            long last = map.getLineNumber(positions.getEndPosition(unit, method));
            if (last - first + 1 >= METHOD_LINES_MAX) {
              Path file = Path.of(unit.getSourceFile().toUri());
              offences.add(
                  root.relativize(file) + " " + method.getName() + " has " + (last - first + 1));
            }
            return super.visitMethod(method, null);
          }
        }.scan(unit, null);
      }
    }
    return offences;
  }
}
