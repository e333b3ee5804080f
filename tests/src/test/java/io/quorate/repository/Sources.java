package io.quorate.repository;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** Finds and parses the Java sources of all modules. */
final class Sources {
  static final Path ROOT =
      Path.of(System.getProperty("user.dir")).toAbsolutePath().getParent();

  private Sources() {}

  /** Returns the files below a directory of each module, such as {@code src/main/java}. */
  static List<Path> in(String directory) throws IOException {
    List<Path> sources = new ArrayList<>();
    try (Stream<Path> modules = Files.list(ROOT)) {
      for (Path module : modules.toList()) {
        if (Files.isDirectory(module.resolve(directory))) {
          try (Stream<Path> files = Files.walk(module.resolve(directory))) {
            files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
          }
        }
      }
    }
    assertThat(sources).isNotEmpty();
    return sources;
  }

  static List<CompilationUnitTree> parse(List<Path> sources) throws IOException {
    List<CompilationUnitTree> units = new ArrayList<>();
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (StandardJavaFileManager files =
        compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
      JavacTask task = (JavacTask) compiler.getTask(
          null, files, null, List.of(), null, files.getJavaFileObjectsFromPaths(sources));
      task.parse().forEach(units::add);
    }
    return units;
  }

  static Path path(CompilationUnitTree unit) {
    return Path.of(unit.getSourceFile().toUri());
  }
}
