package io.quorate.cli;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaFieldAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.quorate.cli.option.ConnectionOptions;
import io.quorate.client.QuorateClient;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Checks that no command ignores an option: code that the command can reach reads the field of each
 * option in its help.
 */
class OptionUseTest {
  @Test
  void everyOptionInTheHelpIsRead() {
    JavaClasses classes = new ClassFileImporter()
        .withImportOption(new ImportOption.DoNotIncludeTests())
        .importPackages("io.quorate.cli", "io.quorate.bench", "io.quorate.lab", "io.quorate.soak");
    List<String> wrong = new ArrayList<>();
    int checked = 0;
    for (CommandSpec command : CommandReference.below(Quorate.commandLine()).toList()) {
      Set<String> read = fieldsRead(classes, command);
      for (OptionSpec option : command.options()) {
        // The launcher reads --config before the command exists.
        boolean applies = !option.usageHelp()
            && !option.versionHelp()
            && !option.longestName().equals(ConfigFile.OPTION)
            && !option.hidden();
        if (applies && option.userObject() instanceof Field field) {
          checked++;
          boolean listed = NotationOptions.isListed(command, option);
          if (listed
              != read.contains(field.getDeclaringClass().getName() + "." + field.getName())) {
            wrong.add(command.qualifiedName() + " " + option.longestName()
                + (listed ? " is ignored" : " is not listed"));
          }
        }
      }
    }
    assertThat(checked).isGreaterThan(500);
    assertThat(wrong).isEmpty();
  }

  @Test
  void allClientsOfAClusterHaveTheSameConnectionOptions() {
    List<String> clients = new ArrayList<>();
    List<String> others = new ArrayList<>();
    for (CommandSpec command : CommandReference.below(Quorate.commandLine()).toList()) {
      OptionSpec pd = command.findOption("--pd");
      if (pd != null) {
        boolean shared = pd.userObject() instanceof Field field
            && field.getDeclaringClass() == ConnectionOptions.class;
        (shared ? clients : others).add(command.qualifiedName());
      }
    }
    assertThat(clients).contains("quorate get", "quorate bench ycsb", "quorate bench overload");
    // These join a cluster, or log in for each of their visitors.
    assertThat(others)
        .isSubsetOf(
            "quorate server run",
            "quorate store run",
            "quorate gateway run",
            "quorate console",
            "quorate bench placement");
  }

  /** A client that is opened in another way would ignore the user or the namespace. */
  @Test
  void noCommandOpensItsOwnClient() {
    noClasses()
        .that()
        // Like the soaks, these start their own clusters.
        .resideOutsideOfPackages("..cli.local", "..lab.duet", "..lab.failover", "..lab.network")
        .and()
        .doNotBelongToAnyOf(ConnectionOptions.class)
        .should()
        .callMethodWhere(
            target(owner(type(QuorateClient.class))).and(target(nameMatching("open|connect"))))
        .check(new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.quorate.cli", "io.quorate.bench", "io.quorate.lab"));
  }

  @Test
  void onlyTheHelpOfCommandsWithKeysListsHex() {
    assertThat(help("lease", "grant")).contains("--json").doesNotContain("--hex", "--tuple");
    assertThat(help("import")).contains("--hex").doesNotContain("--tuple");
    StringWriter err = new StringWriter();
    Quorate.execute(
        new PrintWriter(err, true), new PrintWriter(err, true), "import", "--tuple", "keys.csv");
    assertThat(err.toString()).contains("import does not read tuples");
  }

  @Test
  void theHelpShowsBenchmarksAndTuningLast() {
    assertThat(help())
        .containsSubsequence(
            "\n  dev ", "\n  server ", "\n  get ", "\n  backup ", "\n  region ", "\n  bench ")
        .contains(Commands.names().stream()
            .filter(name -> !name.startsWith("soak-"))
            .map(name -> "\n  " + name + " ")
            .toList());
    String server = help("server", "run", ShortHelp.ALL);
    assertThat(server.substring(server.indexOf(GroupedHelp.TUNING)))
        .contains("--raft-heartbeat=", "--scatter-ttl=")
        .doesNotContain("--cert-file=", "--location-labels=");
  }

  private static String help(String... command) {
    StringWriter out = new StringWriter();
    String[] arguments =
        Stream.concat(Stream.of(command), Stream.of("--help")).toArray(String[]::new);
    assertThat(Quorate.execute(new PrintWriter(out, true), new PrintWriter(out, true), arguments))
        .isZero();
    return out.toString();
  }

  private static Set<String> fieldsRead(JavaClasses classes, CommandSpec command) {
    Deque<JavaCodeUnit> next = new ArrayDeque<>();
    if (command.userObject() instanceof Method method) {
      next.add(classes
          .get(method.getDeclaringClass())
          .getMethod(method.getName(), method.getParameterTypes()));
    } else {
      classes.get(command.userObject().getClass()).getAllMethods().stream()
          .filter(method -> !method.isAnnotatedWith(picocli.CommandLine.Command.class))
          .forEach(next::add);
    }
    Set<JavaCodeUnit> reached = new HashSet<>();
    Set<String> read = new HashSet<>();
    for (JavaCodeUnit code = next.poll(); code != null; code = next.poll()) {
      if (classes.contain(code.getOwner().getName()) && reached.add(code)) {
        code.getFieldAccesses().stream()
            .filter(access -> access.getAccessType() == JavaFieldAccess.AccessType.GET)
            .forEach(access -> access
                .getTarget()
                .resolveMember()
                .ifPresent(field -> read.add(field.getFullName())));
        if (code.isConstructor() && !code.getOwner().getAllRawInterfaces().isEmpty()) {
          // Its methods may be called through the interface.
          next.addAll(code.getOwner().getMethods());
        }
        code.getCallsFromSelf()
            .forEach(call -> call.getTarget().resolveMember().ifPresent(next::add));
        code.getCodeUnitReferencesFromSelf()
            .forEach(call -> call.getTarget().resolveMember().ifPresent(next::add));
      }
    }
    return read;
  }
}
