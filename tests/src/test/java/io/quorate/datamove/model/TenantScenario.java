package io.quorate.datamove.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.quorate.auth.ClusterKey;
import io.quorate.client.QuorateClient;
import io.quorate.datamove.Backup;
import io.quorate.datamove.Restore;
import io.quorate.datamove.storage.DirectoryStorage;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.embedded.FreePorts;
import io.quorate.model.Bytes;
import io.quorate.proto.NamespaceSettings;
import io.quorate.proto.etcd.AuthGrpc;
import io.quorate.proto.etcd.AuthStatusRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * The course of one seed with tenants: an {@link UnfairNeighbour} comes and goes, and a
 * {@link FairTenant} gets its port. The fair ones must equal their models, stay writable, and be
 * restorable from a backup of all. Used once.
 */
final class TenantScenario {
  private final TenantCluster cluster;
  private final Random random;
  private final Consumer<String> events;
  private final UnfairNeighbour neighbour;
  private final List<FairTenant> fair = new ArrayList<>();
  private boolean leaked;

  private TenantScenario(TenantCluster cluster, Random random, Consumer<String> events) {
    this.cluster = cluster;
    this.random = random;
    this.events = events;
    this.neighbour = new UnfairNeighbour(cluster, random);
  }

  static void run(long seed, Path directory) {
    Random random = new Random(new SplittableRandom(seed).nextLong());
    ClusterKey key = ClusterKey.random();
    List<String> events = new ArrayList<>();
    try {
      FileStorage backup = new DirectoryStorage(directory.resolve("backup"));
      TenantScenario scenario;
      try (TenantCluster cluster = new TenantCluster(key, directory.resolve("cluster"))) {
        scenario = new TenantScenario(cluster, random, events::add);
        scenario.play();
        events.add("backup of all");
        var _ = Backup.of(cluster.operator, backup).run();
      }
      // Operators keep the key when they replace a lost cluster.
      try (TenantCluster restored = new TenantCluster(key, directory.resolve("restored"))) {
        scenario.restore(backup, restored);
      }
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError(
          "seed " + seed + " (repeat with -Dseed=" + seed + "): " + e + "\n"
              + String.join("\n", events),
          e);
    }
  }

  private void play() {
    TenantCluster.administer(
        cluster.processes.client(),
        TenantCluster.addUser("root"),
        "grant_role {user: 'root' role: 'root'}",
        "enable {}");
    cluster.operator.blocking().put(Bytes.utf8("app/0"), Bytes.utf8(FairTenant.SECRET));
    int port = FreePorts.take(1).get(0);
    misbehave("first", port);

    events.accept("a fair tenant gets the port");
    cluster.operator.namespaces().drop("first").join();
    neighbour.useOldTokens(create("fair", port));
    fair.add(new FairTenant(cluster, "fair", random));
    check();

    if (random.nextBoolean()) {
      misbehave("second", FreePorts.take(1).get(0));
      check();
    }
    events.accept("quota and rate");
    fair.get(0).fillQuota();
    fair.get(0).exceedRate();
    check();
  }

  /** Returns a channel to the port of the new namespace, as soon as that serves. */
  private Channel create(String name, int port) {
    cluster
        .operator
        .namespaces()
        .create(name, NamespaceSettings.newBuilder().setPort(port).build())
        .join();
    ManagedChannel channel = cluster.channel("127.0.0.1:" + port);
    Run.eventually("the port of " + name)
        .ignoreException(StatusRuntimeException.class)
        .until(() -> {
          channel.resetConnectBackoff();
          return AuthGrpc.newBlockingStub(channel)
              .authStatus(AuthStatusRequest.getDefaultInstance())
              .hasHeader();
        });
    return channel;
  }

  private void misbehave(String name, int port) {
    Channel channel = create(name, port);
    neighbour.moveIn(name, events);
    neighbour.useOldTokens(channel);
    neighbour.useOldTokens(cluster.shared());
    events.accept(name + " sends anything");
    neighbour.sendAnything(name, channel);
    cluster.assertHealthy();
    if (random.nextBoolean()) {
      events.accept("restart of the store");
      cluster.processes.stopStore(1);
      cluster.processes.startStore(1);
    }
    events.accept("a write of the operator");
    cluster.operator.blocking().put(Bytes.utf8("app/1"), Bytes.utf8(FairTenant.SECRET));
  }

  private void check() {
    events.accept("work of the fair tenant");
    neighbour.useOldTokens(cluster.shared());
    for (int round = 0; round < 2; round++) {
      fair.forEach(FairTenant::work);
    }
    recordLeaks();
    cluster.assertHealthy();
  }

  private void restore(FileStorage backup, TenantCluster restored) {
    events.accept("restore of all");
    QuorateClient operator = restored.client(restored.config());
    var _ = Restore.of(backup, operator).run();
    for (FairTenant tenant : fair) {
      tenant.assertEqualsModel(restored.clientOf(tenant.name + "/root"));
    }
    neighbour.useOldTokens(restored.shared());
    recordLeaks();
    assertThat(leaked).as("a value reached the neighbour").isFalse();
  }

  /** A leak does not end the run, which may find more. */
  private void recordLeaks() {
    for (String method : neighbour.takeLeaks()) {
      leaked = true;
      events.accept("LEAK: " + method + " returned a value of another tenant");
    }
  }
}
