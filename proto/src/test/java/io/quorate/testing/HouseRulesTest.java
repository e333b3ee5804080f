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
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Keeps every main source file under 500 lines and every method under 60, in all modules. */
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
            return super.visitMethod(method, unused);
          }
        }.scan(unit, null);
      }
    }
    return offences;
  }
}
