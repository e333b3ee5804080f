package io.quorate.cli.admin;

import io.quorate.cli.datamove.CloneCommand;
import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.PlacementChange;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.cli.option.Passwords;
import io.quorate.cli.text.Quantities;
import io.quorate.console.json.NamespaceJson;
import io.quorate.namespace.Selection;
import io.quorate.proto.NamespaceRoot;
import io.quorate.proto.NamespaceSettings;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate namespace …}. */
@Command(
    name = "namespace",
    description = "Manages namespaces. To its clients, each one is a whole etcd.",
    subcommands = CloneCommand.class)
public final class NamespaceCommand implements Runnable {
  private static final List<String> COLUMNS = List.of(
      "name",
      "state",
      "port",
      "bytes",
      "history_bytes",
      "quota_bytes",
      "keys",
      "regions",
      "requests_per_second");
  private static final String ROW = "%-24s %-10s %-6s %-13s %-14s %-13s %-10s %-8s %s";

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  /** The namespace of a command. Filled in by picocli. */
  static final class Name {
    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the namespace.")
    private String value = "";
  }

  /** Filled in by picocli. */
  static final class Settings {
    @Option(
        names = "--quota",
        paramLabel = "SIZE",
        converter = Quantities.Size.class,
        description =
            "Size of the live keys and values from which writes are refused with NOSPACE. 0: no limit.")
    private @Nullable Long quota;

    @Option(
        names = "--port",
        paramLabel = "PORT",
        description =
            "Port on which every store and gateway serves etcd's API for the namespace. 0: none.")
    private @Nullable Integer port;

    @Option(
        names = "--retention",
        paramLabel = "TIME",
        description =
            "Age from which history is compacted. 0s: never. Unless it is set, that of the cluster applies.")
    private @Nullable Duration retention;

    @Option(
        names = "--rate",
        paramLabel = "N",
        description =
            "Requests per second at each store and gateway; every 4 KiB count as one more. Further requests wait. 0: no limit.")
    private @Nullable Long rate;

    @Option(
        names = "--storage-quota",
        paramLabel = "SIZE",
        converter = Quantities.Size.class,
        description =
            "Size of all versions, live and old, from which writes are refused with NOSPACE until a compaction. 0: no limit.")
    private @Nullable Long storageQuota;

    @Option(
        names = "--auth-quota",
        paramLabel = "SIZE",
        converter = Quantities.Size.class,
        description =
            "Size up to which users, roles and permissions may grow. 0: 1 MiB, as without the option.")
    private @Nullable Long authQuota;

    NamespaceSettings given() {
      NamespaceSettings.Builder given = NamespaceSettings.newBuilder();
      Optional.ofNullable(quota).ifPresent(given::setQuotaBytes);
      Optional.ofNullable(port).ifPresent(given::setPort);
      Optional.ofNullable(retention).map(Duration::toMillis).ifPresent(given::setRetentionMs);
      Optional.ofNullable(rate).ifPresent(given::setRate);
      Optional.ofNullable(storageQuota).ifPresent(given::setStorageQuotaBytes);
      Optional.ofNullable(authQuota).ifPresent(given::setAuthQuotaBytes);
      return given.build();
    }
  }

  /** How root of a new namespace logs in. Filled in by picocli. */
  static final class Root {
    @Option(
        names = "--root-password",
        paramLabel = "PASSWORD",
        description =
            "Enable authentication from the start, with this password for the user root. It must be enabled in 'default'.")
    private @Nullable String password;

    @Option(
        names = "--root-password-stdin",
        description = "The same, with the first line of standard input.")
    private boolean passwordStdin;

    @Option(
        names = "--root-certificate",
        paramLabel = "USER",
        description =
            "Enable authentication from the start, and give the role root to the certificate with the common name NAME/USER.")
    private @Nullable String certificate;

    Optional<NamespaceRoot> given(String namespace) {
      if (password != null && passwordStdin) {
        throw new IllegalArgumentException(
            "--root-password and --root-password-stdin cannot be used together");
      }
      NamespaceRoot.Builder root = NamespaceRoot.newBuilder();
      Optional.ofNullable(passwordStdin ? Passwords.firstLine(System.in) : password)
          .ifPresent(root::setPassword);
      Optional.ofNullable(certificate)
          .map(user -> user.startsWith(namespace + "/") ? Selection.userOf(user) : user)
          .ifPresent(root::setCertificateName);
      return passwordStdin || password != null || certificate != null
          ? Optional.of(root.build())
          : Optional.empty();
    }
  }

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(),
        "a command is missing: create, list, show, set, suspend, resume, rename, drop or clone");
  }

  @Command(name = "create", description = "Creates an empty namespace.")
  int create(
      @Mixin Name name,
      @Mixin Settings settings,
      @Mixin Root login,
      @Mixin ClientOptions cluster,
      @Mixin Output output) {
    Optional<NamespaceRoot> root = login.given(name.value);
    cluster.withOperator(client -> PlacementChange.await(
        root.isPresent()
            ? client.namespaces().create(name.value, settings.given(), root.get())
            : client.namespaces().create(name.value, settings.given())));
    return done(output, name, "created");
  }

  @Command(
      name = "set",
      description =
          "Changes settings of a namespace. Of 'default', only the quotas for its data can be set.")
  int set(
      @Mixin Name name,
      @Mixin Settings settings,
      @Mixin ClientOptions cluster,
      @Mixin Output output) {
    if (settings.given().equals(NamespaceSettings.getDefaultInstance())) {
      throw new IllegalArgumentException(
          "a setting is missing: --quota, --storage-quota, --auth-quota, --port, --retention or --rate");
    }
    cluster.withOperator(
        client -> PlacementChange.await(client.namespaces().set(name.value, settings.given())));
    return done(output, name, "changed");
  }

  @Command(
      name = "suspend",
      description = "Refuses the users of a namespace and ends their streams. Its data stays.")
  int suspend(@Mixin Name name, @Mixin ClientOptions cluster, @Mixin Output output) {
    cluster.withOperator(client -> PlacementChange.await(client.namespaces().suspend(name.value)));
    return done(output, name, "suspended");
  }

  @Command(name = "resume", description = "Admits the users of a suspended namespace again.")
  int resume(@Mixin Name name, @Mixin ClientOptions cluster, @Mixin Output output) {
    cluster.withOperator(client -> PlacementChange.await(client.namespaces().resume(name.value)));
    return done(output, name, "resumed");
  }

  @Command(
      name = "rename",
      description = "Renames a namespace. Logins and certificates then need the new name.")
  int rename(
      @Mixin Name name,
      @Parameters(index = "1", paramLabel = "NEW-NAME", description = "Its new name.") String to,
      @Mixin ClientOptions cluster,
      @Mixin Output output) {
    cluster.withOperator(
        client -> PlacementChange.await(client.namespaces().rename(name.value, to)));
    return done(output, name, "renamed to " + to);
  }

  @Command(
      name = "drop",
      description =
          "Deletes a namespace with all its keys, leases and users. Asks for its name again.")
  int drop(
      @Mixin Name name,
      @Option(
              names = "--confirm",
              paramLabel = "NAME",
              description = "The name again. Default: a line of standard input.")
          @Nullable
          String confirmed,
      @Mixin ClientOptions cluster,
      @Mixin Output output)
      throws IOException {
    if (!name.value.equals(confirmed == null ? prompt(name) : confirmed)) {
      throw new IllegalArgumentException(
          "nothing was dropped: repeat the name, or add --confirm " + name.value);
    }
    cluster.withOperator(client -> PlacementChange.await(client.namespaces().drop(name.value)));
    return done(output, name, "dropped");
  }

  private @Nullable String prompt(Name name) throws IOException {
    spec.commandLine()
        .getErr()
        .println("This deletes all data of " + name.value + ". Type its name again:");
    return new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
  }

  @Command(name = "list", description = "Prints the namespaces with their size and load.")
  int list(@Mixin ClientOptions cluster, @Mixin Output output) {
    List<Map<String, Object>> all =
        cluster.withOperator(client -> client.namespaces().list().join()).stream()
            .map(NamespaceJson::of)
            .toList();
    Table table =
        new Table(ROW).row(COLUMNS.stream().map(NamespaceCommand::title).toArray());
    all.forEach(one -> table.row(COLUMNS.stream()
        .map(column -> cell(column, one.getOrDefault(column, "-")))
        .toArray()));
    output.print(all, table::print);
    return ExitCode.OK;
  }

  @Command(
      name = "show",
      description = "Prints the settings, size, load and history of a namespace.")
  int show(@Mixin Name name, @Mixin ClientOptions cluster, @Mixin Output output) {
    Map<String, Object> shown = NamespaceJson.of(
        cluster.withOperator(client -> client.namespaces().show(name.value).join()));
    Table table = new Table("%-20s %s");
    shown.forEach((field, value) -> table.row(title(field), cell(field, value)));
    output.print(shown, table::print);
    return ExitCode.OK;
  }

  /** On a terminal, the value has the unit. */
  private static Table.Cell title(String field) {
    return Table.text(
        field,
        field.equals("bytes") ? "size" : field.replaceFirst("_(bytes|ms)$", "").replace('_', ' '));
  }

  private static Object cell(String field, Object value) {
    if (!(value instanceof Number number)) {
      return value;
    }
    if (number.longValue() == 0 && field.matches("port|rate_limit|retention_ms|.*quota_bytes")) {
      return Table.text("0", field.equals("port") ? "none" : "no limit");
    }
    if (field.endsWith("bytes")) {
      return Table.bytes(number.longValue());
    }
    return field.endsWith("_ms") ? Table.millis(number.longValue(), "") : value;
  }

  private static int done(Output output, Name name, String what) {
    output.print(
        Map.of("namespace", name.value),
        out -> out.println("namespace " + name.value + " " + what));
    return ExitCode.OK;
  }
}
