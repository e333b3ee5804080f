package io.quorate.cli;

import static io.quorate.cli.Visitor.SECRET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.ClientConfig;
import io.quorate.client.Credentials;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.placement.Located;
import io.quorate.console.ConsoleConfig;
import io.quorate.console.ConsoleNode;
import io.quorate.model.Bytes;
import io.quorate.model.HostPort;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.etcd.AuthEnableRequest;
import io.quorate.proto.etcd.AuthUserAddRequest;
import io.quorate.proto.etcd.AuthUserGrantRoleRequest;
import io.quorate.testing.FreeBase;
import io.quorate.testing.StartsProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * After each command, a caller without a login and users without rights receive no key, value or
 * foreign name from any port. The port for metrics is left out, since it is the operator's.
 */
@StartsProcesses
class ClosedClusterIT {
  /** Run in this order by the cluster root. A command after ! must be refused. */
  private static final String COMMANDS = """
      namespace create filled
      put k SECRET --namespace filled
      namespace set filled --port PORT
      namespace set filled --port 0
      namespace clone shop twin
      namespace set twin --port PORT
      namespace suspend twin
      namespace resume twin
      namespace drop twin --confirm twin
      namespace rename filled renamed
      backup DIR/shop --namespace shop
      backup DIR/all
      namespace drop shop --confirm shop
      !restore DIR/shop
      restore DIR/shop --namespace shop
      namespace set shop --port SHOP
      !auth disable
      auth enable
      user add other --no-password
      role add other
      role grant-permission other read other
      user grant-role other other
      user revoke-role other other
      role revoke-permission other other
      role delete other
      user delete other
      safepoint hold SECRET
      safepoint renew SECRET
      safepoint release SECRET
      settings set users-may-compact=false
      settings unset users-may-compact
      scheduler pause merge-checker
      scheduler resume merge-checker
      store maintenance 1 --off
      store undrain 1
      compact 1
      region split m --wait
      """;

  /** The other commands, by the reason why they cannot open this cluster. */
  private static final Map<String, String> NOT_RUN = Map.of(
      "it only reads, as its caller",
      "status,server can-stop,cluster status,get,range,watch,get-all,lease list,lease timetolive,user get,user list,role get,role list,auth status,"
          + "namespace list,namespace show,pd list,store list,store show,store why,region list,region show,region why,region check,operator list,"
          + "scheduler list,settings list,store wait,locks,safepoint show,recover show,archive,changes",
      "it writes keys or leases as its caller, like put",
      "del,txn,lease grant,lease keep-alive,lease revoke,lock,elect,import,put-all,add,min,max,append,user passwd",
      "it uses no cluster",
      "verify,archive verify,inspect,completion,rehearse",
      "it moves replicas or votes, whose ports are the same",
      "pd add,pd remove,pd resize,store drain,region merge,region move-peer,region transfer-leader,operator cancel",
      "it starts or stops processes: ServersIT, RecoveryIT, MigrationIT and MirrorIT check them with authentication",
      "dev,server run,console,cluster start,cluster add,cluster stop,pd run,store run,gateway run,mirror,migrate,recover pd,recover volumes,recover regions");

  private final int base = FreeBase.port();
  private final String address = "127.0.0.1:" + base;
  private final int shopPort = base + 3;
  private final int sparePort = base + 4;

  @TempDir
  private Path directory;

  @Test
  void everyCommandIsRunOrHasAReason() {
    List<String> all = new ArrayList<>();
    addNames(Quorate.commandLine(), "", all);
    Set<String> excused = NOT_RUN.values().stream()
        .flatMap(names -> Stream.of(names.split(",")))
        .collect(Collectors.toSet());
    assertThat(all.stream()
            .filter(name -> !excused.contains(name)
                && COMMANDS.lines().noneMatch(line -> line.matches("!?" + name + "( .*)?"))))
        .isEmpty();
    assertThat(all).containsAll(excused);
  }

  private static void addNames(CommandLine parent, String path, List<String> names) {
    parent.getSubcommands().forEach((name, command) -> {
      if (name.equals(command.getCommandName()) && !name.matches("bench|soak.*|help")) {
        if (command.getSubcommands().isEmpty() || name.equals("archive")) {
          names.add(path + name);
        }
        addNames(command, path + name + " ", names);
      }
    });
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void noCommandOpensTheCluster() throws Exception {
    Process server = startServer();
    try (ConsoleNode console = ConsoleNode.start(
            ConsoleConfig.local(new HostPort("127.0.0.1", 0), ClientConfig.of(address)));
        Visitor visitor =
            new Visitor(List.of(base, shopPort, sparePort), base + 1, console.url())) {
      List<Probes.Call> calls = Probes.calls(secure());
      assertThat(visitor.leaks(
              calls,
              List.of(logIn(visitor, console, "root")),
              name -> name.matches(".*(Range|range|\\.get|List|/keys|/watch|Watch.*)$")
                  && !name.matches(".*(Delete|delete).*")))
          .as("the probes find the secrets that their caller may read")
          .contains(Stream.of(
                  base + " KV/Range",
                  base + " /v3/kv/range",
                  base + " StoreService/Exchange.requests.get",
                  base + " StoreService/Exchange.requests.range",
                  "console /keys")
              .map(name -> "caller 0, " + name)
              .toArray(String[]::new));
      for (String command : COMMANDS.lines().toList()) {
        CommandRun run = asRoot(command.replace("!", ""));
        assertThat(run.exitCode() == 0)
            .as(command + ": " + run)
            .isEqualTo(!command.startsWith("!"));
        List<Visitor.Login> callers = List.of(
            new Visitor.Login("", ""),
            logIn(visitor, console, "guest"),
            logIn(visitor, console, "shop/guest"));
        assertThat(visitor.leaks(calls, callers, name -> true))
            .as("after " + command)
            .isEmpty();
      }
      assertThat(asRoot("get k").out()).contains(SECRET);
    } finally {
      server.destroyForcibly().waitFor();
    }
  }

  private Process startServer() throws IOException {
    Path key = Files.writeString(directory.resolve("key"), "0123456789abcdef".repeat(4));
    Map<String, String> environment = new HashMap<>(Launcher.quickStart());
    environment.put("QUORATE_MEMORY", "1GiB");
    Process server = Launcher.start(
        environment,
        List.of(
            "server",
            "run",
            "--name=m1",
            "--data-dir=" + directory.resolve("m1"),
            "--cluster-key=" + key,
            "--bcrypt-cost=4",
            "--listen-client-urls=http://" + address,
            "--listen-peer-urls=http://127.0.0.1:" + (base + 1),
            "--metrics-listen=127.0.0.1:" + (base + 2)),
        directory.resolve("server.log"));
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() ->
            !server.isAlive() || CommandRun.of("status", "--pd=" + address).exitCode() == 0);
    assertThat(server.isAlive())
        .as(Files.readString(directory.resolve("server.log")))
        .isTrue();
    return server;
  }

  /**
   * Creates the tenants, users and keys. Returns the numbers with which a request reaches the keys
   * of {@code default}.
   */
  private Map<String, Long> secure() {
    try (QuorateClient open = QuorateClient.connect(address)) {
      addUsers(open);
    }
    try (QuorateClient root = QuorateClient.open(
        ClientConfig.of(address).withCredentials(Credentials.user("root", "password")))) {
      for (String name : List.of("shop", SECRET)) {
        root.namespaces().create(name).join();
        try (QuorateClient tenant = root.namespace(name)) {
          addUsers(tenant);
          fill(tenant);
        }
      }
      assertThat(asRoot("namespace set shop --port SHOP").exitCode()).isZero();
      long lease = fill(root);
      Located located = root.placement()
          .lookup(KeyRange.single(Bytes.utf8("k")), 1)
          .join()
          .regions()
          .getFirst();
      return Map.of(
          "cluster_id",
          root.placement().clusterId(),
          "protocol_version",
          (long) Protocol.VERSION,
          "feature_level",
          (long) Protocol.FEATURE_LEVEL_MAX,
          "request_id",
          1L,
          "timeout_ms",
          10_000L,
          "region_id",
          located.region().id().value(),
          "version",
          located.region().epoch().version(),
          "membership",
          located.region().epoch().membership(),
          "start_revision",
          1L,
          "ID",
          lease);
    }
  }

  private static void addUsers(QuorateClient client) {
    List<AdministerRequest.Builder> requests = new ArrayList<>();
    for (String name : List.of("root", "guest", SECRET)) {
      requests.add(AdministerRequest.newBuilder()
          .setUserAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword("password")));
    }
    requests.add(AdministerRequest.newBuilder()
        .setGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root")));
    requests.add(AdministerRequest.newBuilder().setEnable(AuthEnableRequest.getDefaultInstance()));
    requests.forEach(request -> assertThat(
            client.placement().auth().administer(request.build()).join().getRefusal())
        .isEmpty());
  }

  /** Returns the lease of one of the keys. */
  private static long fill(QuorateClient client) {
    long lease = client.leases().grant(3_600).join().id();
    client.blocking().put(Bytes.utf8("k"), Bytes.utf8(SECRET));
    client
        .blocking()
        .put(Bytes.utf8("k/" + SECRET), Bytes.utf8(SECRET), PutOptions.DEFAULT.withLease(lease));
    return lease;
  }

  private CommandRun asRoot(String command) {
    String line = command
        .replace("SECRET", SECRET)
        .replace("SHOP", Integer.toString(shopPort))
        .replace("PORT", Integer.toString(sparePort))
        .replace("DIR", directory.toString());
    return CommandRun.of((line + " --user root:password --pd " + address).split(" "));
  }

  /** A user of a dropped or closed namespace has no tokens. */
  private Visitor.Login logIn(Visitor visitor, ConsoleNode console, String user) {
    String body = "{\"name\":\"" + user + "\",\"password\":\"password\"}";
    return new Visitor.Login(
        token(visitor
            .request("http://" + address + "/v3/auth/authenticate", "", body)
            .join()),
        token(visitor.request(console.url() + "api/v1/login", "", body).join()));
  }

  private static String token(String response) {
    Matcher token = Pattern.compile("\"token\": ?\"([^\"]+)").matcher(response);
    return token.find() ? token.group(1) : "";
  }
}
