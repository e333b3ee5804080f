package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.ClientConfig;
import io.quorate.client.KvClient;
import io.quorate.client.QuorateClient;
import io.quorate.embedded.junit.WithQuorate;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles the Java examples of the SDK guide, the recipes and the README, and runs them twice on
 * one cluster. An example must print what its comments {@code // prints …} say.
 * {@code build/try-artifacts} runs this class in a project outside the checkout.
 */
@WithQuorate(splitKeys = {"b", "m"})
class SdkGuideIT {
  private static final Pattern EXAMPLE = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
  private static final Pattern IMPORT = Pattern.compile("import .*;\\n+");
  private static final Pattern PRINTS = Pattern.compile("// prints (.*)");

  private static final String LOGIN = """
      var login = (Credentials.User) connection.credentials().orElse(Credentials.user("web", "secret"));
      String user = login.name(), password = login.password();
      """;

  @Test
  void examplesRunTwice(EmbeddedCluster cluster, QuorateClient client, @TempDir Path directory)
      throws Exception {
    runExamples(ClientConfig.of(cluster.pdAddresses()), client, /* rounds= */ 2, directory);
  }

  /** Runs all examples. Those that open their own client do so with the settings. */
  static void runExamples(ClientConfig settings, KvClient client, int rounds, Path directory)
      throws Exception {
    Path page = Path.of(System.getProperty("quorate.guide", "../docs/sdk.md"));
    String pages = Files.readString(page)
        + Files.readString(page.resolveSibling("recipes.md"))
        + Files.readString(page.resolveSibling("../README.md"));
    List<String> examples =
        EXAMPLE.matcher(pages).results().map(match -> match.group(1)).toList();
    assertThat(examples).hasSizeGreaterThan(20);
    compile(examples, directory);
    try (URLClassLoader loader = new URLClassLoader(
        new URL[] {directory.toUri().toURL()}, KvClient.class.getClassLoader())) {
      for (int run = 0; run < rounds * examples.size(); run++) {
        String example = examples.get(run % examples.size());
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        loader
            .loadClass("Example" + run % examples.size())
            .getMethod("run", ClientConfig.class, KvClient.class, PrintStream.class)
            .invoke(null, settings, client, new PrintStream(out, true, StandardCharsets.UTF_8));
        assertThat(out.toString(StandardCharsets.UTF_8).lines())
            .as(example)
            .containsExactlyElementsOf(
                PRINTS.matcher(example).results().map(match -> match.group(1)).toList());
      }
    }
  }

  private static String source(String example, int number) {
    String body = example
        .replace("System.out", "out")
        .replaceAll("QuorateClient.connect\\([^)]*\\)", "QuorateClient.open(connection)")
        .replace("ClientConfig.builder(placement)", "connection.toBuilder()");
    if (body.contains("void main(")) {
      // A whole program must have its own imports.
      return body.replaceFirst("class \\w+", "class Example" + number)
          .replaceFirst(
              "main\\([^)]*\\)",
              "run(io.quorate.client.ClientConfig connection, io.quorate.client.KvClient shared,"
                  + " java.io.PrintStream out)");
    }
    if (body.contains("(user, password)")) {
      body = LOGIN + body;
    }
    if (body.contains("(session") && !body.contains(" session =")) {
      body = "try (Session session = client.leases().session(60).join()) {\n" + body + "}";
    }
    if (!body.contains("QuorateClient client")) {
      body = "KvClient client = shared; BlockingClient kv = client.blocking();\n" + body;
    }
    return asClass(number, IMPORT.matcher(body).replaceAll(""));
  }

  private static String asClass(int number, String body) {
    return """
      import com.fasterxml.jackson.databind.ObjectMapper;
      import io.quorate.client.*;
      import io.quorate.client.lease.*;
      import io.quorate.client.recipe.*;
      import io.quorate.client.txn.*;
      import io.quorate.client.typed.*;
      import io.quorate.client.watch.*;
      import io.quorate.model.*;
      import java.time.Duration;
      import java.util.*;
      import java.util.concurrent.CompletableFuture;
      import java.util.concurrent.TimeUnit;
      import java.util.concurrent.atomic.AtomicReference;
      import java.util.concurrent.atomic.LongAdder;
      public class Example%s {
        public static void run(ClientConfig connection, KvClient shared, java.io.PrintStream out) throws Exception {
          %s
        }
      }
      """.formatted(number, body);
  }

  private static void compile(List<String> examples, Path directory) throws IOException {
    List<String> arguments =
        new ArrayList<>(List.of("-proc:none", "-cp", System.getProperty("java.class.path")));
    for (int i = 0; i < examples.size(); i++) {
      Path file = directory.resolve("Example" + i + ".java");
      arguments.add(Files.writeString(file, source(examples.get(i), i)).toString());
    }
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    int result = ToolProvider.getSystemJavaCompiler()
        .run(null, errors, errors, arguments.toArray(String[]::new));
    assertThat(result).as(errors.toString(StandardCharsets.UTF_8)).isZero();
  }
}
