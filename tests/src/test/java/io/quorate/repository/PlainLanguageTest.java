package io.quorate.repository;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import javax.lang.model.element.Name;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Keeps messages and identifiers free of private terms that have a standard term, in all modules.
 */
class PlainLanguageTest {
  private static final Pattern PRIVATE_PHRASES = Pattern.compile("leads no more|does not lead"
      + "|says what cannot be read|still in work|in work at once|cut off here|left by a cut"
      + "|take[ns]? in (region|the)|made anew|a look at the|broke off|heeded|any more: the store"
      + "|was not heard|is not heard|given up for good|whoever|words? of (a merge|promises)"
      + "|is unknown to this build|checksum does not fit|makes no sense|gives no state");

  private static final Pattern PRIVATE_WORDS =
      Pattern.compile("told|tell|tells|untold|heard|hear|hears|unheard|said|say|says"
          + "|beat|beats|pulse|pulses|ask|asks|asked|asking|asker|answer|answers"
          + "|answered|unanswered|heed|heeds|stamp|stamps|stamped|restamp|floor|patience|obstacle"
          + "|vain|damage|damaged|anew|who|whoever|nobody|anybody|somebody|obey|door"
          + "|leg|legs|surroundings|hindrance|hopeless|doomed|heir|stranger|mend|litter|brisk"
          + "|births|disbelief|notes?|noted|turns?|walks?|walked|homes?|strip|shapes?"
          + "|room|strike|believed?|promised|sweep|cleaning|book");

  private static final Pattern WORD = Pattern.compile("[A-Z]?[a-z]+|[A-Z]+(?![a-z])");

  /** Released names that no recorded signature holds, as {@code File.name}. */
  private static final Path KEPT_NAMES = Path.of("src/test/resources/kept-names.txt");

  /** Excluded from the check of messages: the tools for tests are not part of the product. */
  private static final Pattern TEST_TOOLS = Pattern.compile("^(lab|history-checker)/");

  @Test
  void messagesUseStandardTerms() throws IOException {
    List<Path> sources = Sources.in("src/main/java");
    sources.removeIf(
        file -> TEST_TOOLS.matcher(Sources.ROOT.relativize(file).toString()).find());
    List<String> offences = new ArrayList<>();
    for (CompilationUnitTree unit : Sources.parse(sources)) {
      new TreeScanner<@Nullable Void, @Nullable Void>() {
        @Override
        public @Nullable Void visitLiteral(LiteralTree literal, @Nullable Void unused) {
          if (literal.getValue() instanceof String text
              && PRIVATE_PHRASES.matcher(text).find()) {
            offences.add(Sources.path(unit).getFileName() + ": " + text);
          }
          return super.visitLiteral(literal, null);
        }
      }.scan(unit, null);
    }
    assertThat(offences).isEmpty();
  }

  @Test
  void identifiersUseStandardTerms() throws IOException {
    List<Path> sources = Sources.in("src/main/java");
    sources.addAll(Sources.in("src/test/java"));
    Map<String, String> released = Releases.byTopLevelClass();
    Set<String> offences = new TreeSet<>();
    for (CompilationUnitTree unit : Sources.parse(sources)) {
      String file = Sources.path(unit).getFileName().toString().replace(".java", "");
      String signatures = released.getOrDefault(
          unit.getPackageName().toString().replace('.', '/') + "/" + file, "");
      for (Name name : declaredNames(unit)) {
        if (!Releases.hasName(signatures, name.toString())
            && WORD.matcher(name)
                .results()
                .anyMatch(word ->
                    PRIVATE_WORDS.matcher(word.group().toLowerCase(Locale.ROOT)).matches())) {
          offences.add(file + "." + name);
        }
      }
    }
    assertThat(offences)
        .containsExactlyInAnyOrderElementsOf(Files.readAllLines(KEPT_NAMES).stream()
            .filter(line -> !line.startsWith("#"))
            .toList());
  }

  /** Leaves out overriding methods, whose names are given by their supertypes. */
  private static List<Name> declaredNames(CompilationUnitTree unit) {
    List<Name> names = new ArrayList<>();
    new TreeScanner<@Nullable Void, @Nullable Void>() {
      @Override
      public @Nullable Void visitClass(ClassTree type, @Nullable Void unused) {
        names.add(type.getSimpleName());
        return super.visitClass(type, null);
      }

      @Override
      public @Nullable Void visitMethod(MethodTree method, @Nullable Void unused) {
        if (method.getModifiers().getAnnotations().stream()
            .noneMatch(
                annotation -> annotation.getAnnotationType().toString().equals("Override"))) {
          names.add(method.getName());
        }
        return super.visitMethod(method, null);
      }

      @Override
      public @Nullable Void visitVariable(VariableTree variable, @Nullable Void unused) {
        names.add(variable.getName());
        return super.visitVariable(variable, null);
      }
    }.scan(unit, null);
    return names;
  }
}
