package io.quorate.repository;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LineMap;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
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
import java.util.Set;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks rules for the sources of all modules: files and methods stay small, and each job has one
 * mechanism.
 */
class HouseRulesTest {
  private static final int FILE_LINES_MAX = 800;
  private static final int METHOD_LINES_MAX = 60;

  @Test
  void filesAndMethodsStaySmall() throws IOException {
    Path root = Sources.ROOT;
    List<Path> sources = Sources.in("src/main/java");

    List<String> offences = new ArrayList<>();
    for (Path source : sources) {
      int lines = Files.readAllLines(source).size();
      if (lines > FILE_LINES_MAX) {
        offences.add(root.relativize(source) + " has " + lines + " lines");
      }
    }
    offences.addAll(longMethods(root, sources));
    assertThat(offences).isEmpty();
  }

  /**
   * Each pattern marks a further implementation of a mechanism. Only the given classes may match
   * it.
   */
  @ParameterizedTest
  @CsvSource(delimiter = ';', textBlock = """
      new\\w*Scheduled(Executor|ThreadPool)|ScheduledThreadPoolExecutor|java.util.Timer; TaskScheduler
      \\.schedule(WithFixedDelay|AtFixedRate)\\(; TaskScheduler
      (?i)(double|long)\\s+\\w*(tokens|paidAt|freeAt|filledAt|debt)\\w*\\b(?!\\(); TokenBucket
      (Tree|Navigable)Map<Bytes, KeyRange>; RangeSet
      List<List<T>> \\w+ = new|Consumer<List<T>> \\w+\\x3b; Batcher
      (class|record) \\w*Found(ing|er); FoundingGuard
      (class|record) \\w*Soak(Runner|Driver); SoakRunner
      (?s)^package io.quorate.(bench|lab).*(new Semaphore|parkNanos); LoadGenerator
      """)
  void eachJobHasOneMechanism(String pattern, String mechanism) throws IOException {
    Pattern another = Pattern.compile(pattern);
    List<String> matching = new ArrayList<>();
    for (Path source : Sources.in("src/main/java")) {
      if (another.matcher(Files.readString(source)).find()) {
        matching.add(source.getFileName().toString().replace(".java", ""));
      }
    }
    assertThat(matching).as("use %s", mechanism).containsExactly(mechanism);
  }

  /** Clocks differ and jump. The consistency check only reports the time of its result. */
  @Test
  void codeThatOrdersAndAppliesWritesReadsNoWallClock() throws IOException {
    Pattern deciding = Pattern.compile(
        "/main/java/io/quorate/(raft|region|placement/cluster|placement/oracle|client/txn)/");
    Pattern wallClock = Pattern.compile(
        "currentTimeMillis|(Instant|Date|Time)(\\.|::)now\\b|Clock(\\.|::)system|new Date\\(");
    List<String> reading = new ArrayList<>();
    for (Path source : Sources.in("src/main/java")) {
      if (deciding.matcher(source.toUri().getPath()).find()
          && wallClock.matcher(Files.readString(source)).find()) {
        reading.add(source.getFileName().toString());
      }
    }
    assertThat(reading).containsExactly("ConsistencyChecker.java");
  }

  /**
   * On two cores the common pool has one thread, which the servers of concurrent tests need too. A
   * test that joins such a task may also run it in its own thread.
   */
  @Test
  void testsStartNoTaskInTheCommonPool() throws IOException {
    Set<String> starting = Set.of("runAsync", "supplyAsync");
    List<String> offences = new ArrayList<>();
    for (CompilationUnitTree unit : Sources.parse(Sources.in("src/test/java"))) {
      new TreeScanner<@Nullable Void, @Nullable Void>() {
        @Override
        public @Nullable Void visitMethodInvocation(
            MethodInvocationTree call, @Nullable Void unused) {
          if (call.getArguments().size() == 1
              && call.getMethodSelect() instanceof MemberSelectTree method
              && starting.contains(method.getIdentifier().toString())) {
            offences.add(Sources.path(unit).getFileName().toString());
          }
          return super.visitMethodInvocation(call, null);
        }
      }.scan(unit, null);
    }
    assertThat(offences)
        .as("give the task an executor, such as Thread.ofPlatform().daemon()::start")
        .isEmpty();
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
