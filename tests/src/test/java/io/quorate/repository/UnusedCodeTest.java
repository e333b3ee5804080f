package io.quorate.repository;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import javax.lang.model.element.Modifier;
import org.junit.jupiter.api.Test;

/**
 * Finds types, methods and constants whose name no source mentions, unless they are API. It
 * compares names only, so it misses an unused method with the name of a used one. Error Prone finds
 * unused private members.
 */
class UnusedCodeTest {
  /** With any other annotation, a framework or a supertype uses the declaration. */
  private static final Set<String> PLAIN_ANNOTATIONS =
      Set.of("Internal", "Nullable", "SuppressWarnings", "GuardedBy", "CanIgnoreReturnValue");

  private final Set<String> mentioned = new HashSet<>();
  private final List<String> unused = new ArrayList<>();

  @Test
  void everyDeclarationIsUsed() throws IOException {
    List<CompilationUnitTree> main = Sources.parse(Sources.in("src/main/java"));
    main.forEach(this::collectNames);
    Sources.parse(Sources.in("src/test/java")).forEach(this::collectNames);

    Set<String> apiPackages = new HashSet<>();
    main.stream()
        .filter(unit -> has(unit.getPackageAnnotations(), "Api"))
        .forEach(unit -> apiPackages.add(unit.getPackageName().toString()));
    for (CompilationUnitTree unit : main) {
      String in = unit.getPackageName().toString();
      for (Tree declaration : unit.getTypeDecls()) {
        if (declaration instanceof ClassTree type
            && in.startsWith("io.quorate")
            && !isApi(type, apiPackages.contains(in))
            && !isInPom(unit, in + "." + type.getSimpleName())) {
          check(type, in.replace('.', '/') + "/" + type.getSimpleName());
        }
      }
    }
    assertThat(mentioned).isNotEmpty();
    assertThat(unused).as("delete what nothing uses").isEmpty();
  }

  private static boolean isApi(ClassTree type, boolean inApiPackage) {
    List<? extends AnnotationTree> marks = type.getModifiers().getAnnotations();
    return has(marks, "Api")
        || (inApiPackage
            && !has(marks, "Internal")
            && type.getModifiers().getFlags().contains(Modifier.PUBLIC));
  }

  /** The build relocates classes of libraries to some of ours. */
  private static boolean isInPom(CompilationUnitTree unit, String type) throws IOException {
    Path module =
        Sources.ROOT.resolve(Sources.ROOT.relativize(Sources.path(unit)).getName(0));
    return Files.readString(module.resolve("pom.xml")).contains(type);
  }

  private static boolean has(List<? extends AnnotationTree> annotations, String name) {
    return annotations.stream()
        .anyMatch(mark -> mark.getAnnotationType().toString().equals(name));
  }

  private void check(ClassTree type, String file) {
    if (type.getMembers().stream()
            .noneMatch(member ->
                member instanceof MethodTree method && method.getName().contentEquals("main"))
        && type.getImplementsClause().isEmpty()) {
      // A class with a main method or an interface may be named in a script or a service file.
      check(type.getSimpleName().toString(), type.getModifiers(), file);
    }
    for (Tree member : type.getMembers()) {
      if (member instanceof ClassTree nested) {
        check(nested, file);
      } else if (member instanceof MethodTree method
          && method.getReturnType() != null
          && !method.getName().contentEquals("main")) {
        check(method.getName().toString(), method.getModifiers(), file);
      } else if (member instanceof VariableTree field
          && field.getModifiers().getFlags().contains(Modifier.STATIC)
          && type.getKind() != Tree.Kind.ENUM) {
        check(field.getName().toString(), field.getModifiers(), file);
      }
    }
  }

  private void check(String name, ModifiersTree modifiers, String file) {
    if (!mentioned.contains(name)
        && !modifiers.getFlags().contains(Modifier.PRIVATE)
        && modifiers.getAnnotations().stream()
            .allMatch(
                mark -> PLAIN_ANNOTATIONS.contains(mark.getAnnotationType().toString()))) {
      unused.add(file + ": " + name);
    }
  }

  private void collectNames(CompilationUnitTree unit) {
    new TreeScanner<Boolean, Set<String>>() {
      @Override
      public Boolean visitIdentifier(IdentifierTree node, Set<String> names) {
        return names.add(node.getName().toString());
      }

      @Override
      public Boolean visitMemberSelect(MemberSelectTree node, Set<String> names) {
        names.add(node.getIdentifier().toString());
        return super.visitMemberSelect(node, names);
      }

      @Override
      public Boolean visitMemberReference(MemberReferenceTree node, Set<String> names) {
        names.add(node.getName().toString());
        return super.visitMemberReference(node, names);
      }
    }.scan(unit, mentioned);
  }
}
