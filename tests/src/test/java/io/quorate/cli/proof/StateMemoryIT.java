package io.quorate.cli.proof;

import static io.quorate.cli.proof.MeasuredServer.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.TextFormat;
import io.quorate.cli.proof.MeasuredServer.Use;
import io.quorate.client.ClientConfig;
import io.quorate.client.Credentials;
import io.quorate.client.QuorateClient;
import io.quorate.memory.MemoryBudget.Role;
import io.quorate.proto.AdministerRequest;
import io.quorate.testing.StartsProcesses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the accounts of a server with its real memory. A tenant creates many of each thing that
 * stays. After a full collection, heap and direct memory may have grown by at most 1.25 times the
 * growth of the accounts. After the tenant is dropped, heap and accounts return.
 *
 * <p>{@code -Dstate=REGEX} selects rows by name instead of those of every build.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@StartsProcesses
class StateMemoryIT {
  /** What a row may leave in the heap: loaded classes, Raft's recent entries, pooled objects. */
  private static final long HEAP_TOLERANCE = 2 << 20;

  /** Direct memory is taken in chunks of 2 MiB, and each event loop keeps some. */
  private static final long DIRECT_TOLERANCE = 4 << 20;

  private static MeasuredServer server;
  private static QuorateClient operator;

  interface Load {
    void run(StateLoads loads) throws Exception;
  }

  /**
   * One kind of thing.
   *
   * @param exact whether the accounts must also not be much higher than the truth
   */
  record Row(String name, boolean inEveryBuild, boolean exact, Load load) {
    @Override
    public String toString() {
      return name;
    }
  }

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    server = new MeasuredServer(directory);
    server.start(Role.STORE.leastBytes());

    operator = QuorateClient.open(ClientConfig.of("127.0.0.1:" + server.port())
        .withTimeouts(TIMEOUT, Duration.ofSeconds(20))
        .withCredentials(Credentials.user("root", MeasuredTenant.PASSWORD)));
    for (String call : List.of(
        "user_add {name: 'root' password: '" + MeasuredTenant.PASSWORD + "'}",
        "grant_role {user: 'root' role: 'root'}",
        "enable {}")) {
      operator
          .placement()
          .auth()
          .administer(TextFormat.parse(call, AdministerRequest.class))
          .join();
    }
  }

  @AfterAll
  static void stop() {
    server.close();
    if (operator != null) {
      operator.close();
    }
  }

  static Stream<Row> rows() {
    Stream<Row> things = Stream.of(
        new Row("connections", true, true, StateLoads::connections),
        new Row("streams", true, true, StateLoads::streams),
        new Row("watches", true, true, loads -> loads.watches(4_000, /* ofTenant= */ true)),
        new Row("too many watches", false, true, StateLoads::tooManyWatches),
        new Row("unread creations", true, false, StateLoads::unreadCreations),
        new Row("unread gets", true, false, StateLoads::unreadGets),
        new Row("unread keep-alives", true, false, StateLoads::unreadKeepAlives),
        new Row("JSON watches", true, true, StateLoads::jsonWatches),
        new Row("SDK watches", false, true, StateLoads::sdkWatches),
        new Row("unread SDK refusals", true, false, StateLoads::unreadSdkRefusals),
        new Row("moved watches", false, false, StateLoads::movedWatches),
        new Row("changes of users", true, false, StateLoads::watchesBetweenChangesOfUsers),
        new Row("users", false, true, StateLoads::usersAndRoles),
        new Row("locks", true, true, StateLoads::locks),
        new Row("regions", false, true, StateLoads::regions),
        new Row("namespaces", false, false, StateLoads::namespaces),
        new Row("barriers", false, false, StateLoads::barriers),
        new Row("leases", true, true, StateLoads::leases),
        new Row("deleted long keys", true, false, StateLoads::deletedLongKeys),
        new Row("long keys", false, false, StateLoads::longKeys));
    Stream<Row> calls = EtcdSamples.services().stream()
        .map(service -> new Row(
            "calls of " + service.getName(), false, false, loads -> loads.unreadCalls(service)));
    return Stream.concat(calls, things).filter(row -> isSelected(row.name(), row.inEveryBuild()));
  }

  private static boolean isSelected(String name, boolean inEveryBuild) {
    String wanted = System.getProperty("state");
    return wanted == null ? inEveryBuild : name.matches(wanted);
  }

  @Order(1)
  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("rows")
  void theAccountsFollowTheMemory(Row row) throws Exception {
    Use before;
    long idle = server.accounts();
    try (MeasuredTenant tenant = new MeasuredTenant(server, operator)) {
      tenant.call("KV/Put", "key: 'first'").join();
      before = server.measure();
      row.load().run(new StateLoads(tenant, moment -> compare(row, moment, before)));
    } finally {
      server.assertAlive();
    }
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .until(server::accounts, now -> now <= Math.max(idle, before.accounts()));
    eventually(() -> {
      Use after = server.measure();
      assertThat(after.heap() - before.heap())
          .as("heap that %s left:%n%s", row, after.details())
          .isLessThanOrEqualTo(HEAP_TOLERANCE);
    });
  }

  @Order(2)
  @Test
  void aServerWith704MebibytesHolds25000Watches() throws Exception {
    assumeTrue(isSelected("capacity", /* inEveryBuild= */ false));
    server.restart(704 << 20);
    try (MeasuredTenant tenant = new MeasuredTenant(server, operator)) {
      // Loads the classes, which stay.
      new StateLoads(tenant, moment -> {}).watches(100, /* ofTenant= */ false);
    }
    theAccountsFollowTheMemory(
        new Row("capacity", false, true, loads -> loads.watches(25_000, /* ofTenant= */ false)));
  }

  @Order(3)
  @Test
  void aTenantsRegionsSplitAtLongKeysOnlyWithinItsShare() throws Exception {
    assumeTrue(isSelected("long borders", /* inEveryBuild= */ false));
    server.restart(Role.STORE.leastBytes(), "--region-split-size=1MiB");
    try (MeasuredTenant tenant = new MeasuredTenant(server, operator)) {
      new StateLoads(tenant, moment -> {}).longBorders();
    }
  }

  private static void compare(Row row, String moment, Use before) {
    AtomicLong last = new AtomicLong(-1);
    await("the server has handled the calls")
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .until(server::accounts, now -> Math.abs(last.getAndSet(now) - now) < 16 << 10);
    eventually(() -> {
      Use now = server.measure();
      long heap = now.heap() - before.heap();
      long direct = Math.max(0, now.direct() - before.direct());
      long charged = now.accounts() - before.accounts();
      String growth = String.format(
          Locale.ROOT,
          "%s, %s: heap %,d, direct %,d, accounts %,d",
          row,
          moment,
          heap,
          direct,
          charged);
      System.out.println(
          growth + (Integer.getInteger("state.classes") == null ? "" : "\n" + now.details()));
      assertThat(heap + Math.max(0, direct - DIRECT_TOLERANCE))
          .as("%s%n%s", growth, now.details())
          .isLessThanOrEqualTo(charged * 5 / 4 + HEAP_TOLERANCE);
      // After a restart the heap lacks what earlier rows have loaded.
      assertThat(row.exact() ? charged : 0)
          .as("%s%n%s", growth, now.details())
          .isLessThanOrEqualTo(Math.max(0, heap + direct) * 7 / 4 + HEAP_TOLERANCE);
    });
  }

  /**
   * Allows for requests in progress. It ends before a client that does not read is disconnected.
   */
  private static void eventually(ThrowingRunnable assertion) {
    await()
        .atMost(Duration.ofSeconds(15))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(3))
        .pollInSameThread()
        .untilAsserted(assertion);
  }
}
