package io.quorate.cli;

import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.quorate.client.DeleteOptions;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.lease.Session;
import io.quorate.datamove.Background;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.embedded.FreePorts;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.MaintenanceGrpc;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.SnapshotRequest;
import io.quorate.testing.EtcdProcess;
import io.quorate.testing.Seeds;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A mirror as a standby, into Quorate and into etcd: the failover, and the return of the old site.
 */
class MirrorIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final ByteString KEYS = ByteString.copyFromUtf8("k/");
  private static final ByteString KEYS_END = ByteString.copyFromUtf8("k0");

  @TempDir
  Path directory;

  private final Deque<AutoCloseable> started = new ArrayDeque<>();
  private final EmbeddedCluster source = cluster();

  private record Ended(int exitCode, String text) {}

  /** A target, through etcd's API. */
  private record Standby(String option, KVGrpc.KVBlockingStub kv) {
    Map<String, String> values() {
      return kv
          .range(RangeRequest.newBuilder().setKey(KEYS).setRangeEnd(KEYS_END).build())
          .getKvsList()
          .stream()
          .collect(Collectors.toMap(
              one -> one.getKey().toStringUtf8(), one -> one.getValue().toStringUtf8()));
    }

    long put(String key, String value) {
      return kv.put(PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8(key))
              .setValue(ByteString.copyFromUtf8(value))
              .build())
          .getHeader()
          .getRevision();
    }

    void delete(String key) {
      kv.deleteRange(
          DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
    }

    void compact() {
      kv.compact(CompactionRequest.newBuilder()
          .setRevision(put("elsewhere", ""))
          .setPhysical(true)
          .build());
    }
  }

  @AfterEach
  void stop() throws Exception {
    while (!started.isEmpty()) {
      started.pop().close();
    }
  }

  private EmbeddedCluster cluster() {
    EmbeddedCluster cluster =
        EmbeddedCluster.builder().stores(1).splitKeys("k/5").start();
    started.push(cluster);
    return cluster;
  }

  private Standby standby(boolean etcd) throws IOException {
    if (etcd) {
      EtcdProcess process =
          EtcdProcess.start(EtcdProcess.installed().orElseThrow(), directory, FreePorts.take(2));
      started.push(process);
      return new Standby(
          "--to-etcd=" + process.address(), KVGrpc.newBlockingStub(process.channel()));
    }
    EmbeddedCluster cluster = cluster();
    return new Standby("--to=" + cluster.pdAddresses(), etcdApi(cluster));
  }

  private KVGrpc.KVBlockingStub etcdApi(EmbeddedCluster cluster) {
    ManagedChannel channel = Grpc.newChannelBuilder(
            cluster.storeAddress(1), InsecureChannelCredentials.create())
        .build();
    started.push(channel::shutdownNow);
    return KVGrpc.newBlockingStub(channel);
  }

  private static Ended run(String line) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    return new Ended(
        Quorate.execute(out, out, (line + " --timeout=60s").split(" ", -1)), text.toString());
  }

  private CompletableFuture<Ended> mirror(String options, Consumer<Background> whileItRuns) {
    CompletableFuture<Ended> ended = new CompletableFuture<>();
    try (Background mirror = new Background(
        () -> ended.complete(run("mirror " + options + " --pd=" + source.pdAddresses())))) {
      whileItRuns.accept(mirror);
    }
    return ended;
  }

  private void mirrorAll(Standby standby) {
    Standby origin = new Standby("", etcdApi(source));
    var _ = mirror(
        "k/ " + standby.option(),
        mirror -> mirror.until(() -> standby.values().equals(origin.values())));
  }

  private void assertRefused(Standby standby, String reason) {
    Map<String, String> before = standby.values();
    Ended ended = run("mirror k/ " + standby.option() + " --pd=" + source.pdAddresses());
    assertThat(ended.exitCode()).as(ended.text()).isNotZero();
    assertThat(ended.text()).contains(reason);
    assertThat(standby.values()).isEqualTo(before);
  }

  /**
   * The mirror is interrupted in the middle of its batches, and must not take those for another
   * client's.
   */
  @Seeds(8)
  void theReturningMirrorChangesNothingAfterAnotherClientHasWritten(long seed) throws Exception {
    Random random = new Random(seed);
    Standby standby = standby(seed % 2 == 0);
    QuorateClient client = source.client();
    client.put(utf8("k/kept"), utf8("old")).join();
    for (int round = 0; round < 2; round++) {
      Bytes value = utf8("round " + round);
      client
          .putAll(IntStream.range(0, 3_000)
              .boxed()
              .collect(Collectors.toMap(i -> utf8("k/" + i), i -> value)))
          .join();
      client
          .deleteRange(KeyRange.prefix(utf8("k/2" + random.nextInt(10))), DeleteOptions.DEFAULT)
          .join();
      var _ = mirror(
          "k/ " + standby.option(),
          mirror -> await()
              .atMost(TIMEOUT)
              .pollInterval(Duration.ofMillis(1))
              .until(() -> standby.values().containsValue(value.toUtf8())));
      if (random.nextBoolean()) {
        standby.compact();
      }
    }
    mirrorAll(standby);
    client.put(utf8("k/kept"), utf8("the last write of the old site")).join();
    switch ((int) Math.floorMod(seed / 2, 4L)) {
      case 0 -> standby.put("k/kept", "new");
      case 1 -> standby.put("k/another", "new");
      case 2 -> standby.delete("k/kept");
      default -> {
        standby.put("k/another", "new");
        standby.compact();
      }
    }
    assertRefused(standby, "another client has written key k/");
    assertRefused(standby, "--promote");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRunningMirrorStopsAtAForeignWriteButNotAtAnExpiry(boolean etcd) throws Exception {
    Standby standby = standby(etcd);
    source
        .client()
        .put(utf8("k/brief"), utf8("1"), PutOptions.DEFAULT.withTtl(Duration.ofSeconds(8)))
        .join();
    mirrorAll(standby);
    await().atMost(TIMEOUT).until(() -> etcd || standby.values().isEmpty());
    source.client().put(utf8("k/1"), utf8("1")).join();
    CompletableFuture<Ended> ended = CompletableFuture.supplyAsync(
        () -> run("mirror k/ " + standby.option() + " --pd=" + source.pdAddresses()),
        task -> new Thread(task).start());
    await().atMost(TIMEOUT).until(() -> standby.values().equals(Map.of("k/1", "1")));
    standby.put("k/2", "foreign");
    assertThat(ended.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).text())
        .contains("another client has written key k/2");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void thePromotionEndsTheMirrorAndLetsLeasedKeysExpire(boolean etcd) throws Exception {
    Standby standby = standby(etcd);
    QuorateClient client = source.client();
    assertThat(run("mirror --promote " + standby.option()).text())
        .contains("no mirror with the name default");
    Session holder = client.leases().session(5).join();
    started.push(holder);
    PutOptions held = PutOptions.DEFAULT.withLease(holder.id());
    client
        .putAll(
            IntStream.range(0, 250)
                .boxed()
                .collect(Collectors.toMap(i -> utf8("k/lock/" + i), i -> utf8("dead"))),
            held)
        .join();
    client
        .put(
            utf8("k/long"),
            utf8("1"),
            PutOptions.DEFAULT.withLease(client.leases().grant(3_600).join().id()))
        .join();
    client.put(utf8("k/freed"), utf8("0"), held).join();
    mirrorAll(standby);
    client.put(utf8("k/freed"), utf8("1")).join();
    CompletableFuture<Ended> ended = CompletableFuture.supplyAsync(
        () -> run("mirror k/ " + standby.option() + " --pd=" + source.pdAddresses()),
        task -> new Thread(task).start());
    await().atMost(TIMEOUT).until(() -> "1".equals(standby.values().get("k/freed")));
    assertThat(standby.values()).hasSize(252);

    for (int repetition = 0; repetition < 2; repetition++) {
      Ended promotion = run("mirror --promote " + standby.option());
      assertThat(promotion.exitCode()).as(promotion.text()).isZero();
      assertThat(promotion.text()).contains("all changes up to revision");
    }
    client.put(utf8("k/freed"), utf8("late")).join();

    assertThat(ended.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).text()).contains("promoted");
    await()
        .atMost(TIMEOUT)
        .until(() -> standby.values().equals(Map.of("k/long", "1", "k/freed", "1")));
    assertRefused(standby, "promoted");
  }

  @Test
  void withNoOptionAMirrorCoversLaterTenantsAndAnEtcdTargetIsRefused() throws Exception {
    EmbeddedCluster target = cluster();
    String to = "--to=" + target.pdAddresses();
    source.client().put(utf8("k"), utf8("default")).join();
    var _ = mirror(to, mirror -> {
      mirror.until(() -> target.client().get(utf8("k")).join().isPresent());
      run("namespace create shop --pd=" + source.pdAddresses());
      run("put k tenant --namespace=shop --pd=" + source.pdAddresses());
      mirror.until(() -> run("get quorate.mirror/default/checkpoint --namespace=shop --pd="
              + target.pdAddresses())
          .text()
          .strip()
          .matches("\\d+"));
    });
    assertThat(run("get k --namespace=shop --pd=" + target.pdAddresses()).text())
        .contains("tenant");
    assertThat(run("mirror --promote " + to).text())
        .contains("default: mirror default has ended", "shop: mirror default has ended");
    assertThat(run("mirror " + standby(true).option() + " --pd=" + source.pdAddresses())
            .text())
        .contains("choose it with --namespace");
    assertThatThrownBy(() -> MaintenanceGrpc.newBlockingStub(etcdApi(source).getChannel())
            .snapshot(SnapshotRequest.getDefaultInstance())
            .next())
        .hasMessageContainingAll("FAILED_PRECONDITION", "quorate backup");
  }

  @ParameterizedTest
  @ValueSource(strings = {"jsonl", "csv"})
  void anExportKeepsTimesToLive(String format) throws IOException {
    QuorateClient client = source.client();
    client
        .put(
            utf8("k/leased"),
            utf8("1"),
            PutOptions.DEFAULT.withLease(client.leases().grant(700).join().id()))
        .join();
    client.put(utf8("k/plain"), utf8("2")).join();
    client
        .put(
            utf8("k/timed"), Bytes.fromHex("00ff"), PutOptions.DEFAULT.withTtl(Duration.ofHours(1)))
        .join();
    String at = " --pd=" + source.pdAddresses();
    Path file = Files.writeString(
        directory.resolve("keys." + format),
        run("range k/ --prefix --format=" + format + at).text());
    client.deleteRange(KeyRange.prefix(utf8("k/")), DeleteOptions.DEFAULT).join();
    client.put(utf8("k/timed"), utf8("other")).join();

    assertThat(run("import " + file + at).text()).contains("k/timed", "nothing was imported");
    assertThat(client.count(KeyRange.ALL).join()).isOne();
    assertThat(run("import --existing=skip " + file + at).text())
        .contains("imported 2 keys, skipped 1");
    assertThat(run("import --existing=replace " + file + at).text()).contains("imported 3 keys");
    assertThat(client.range(KeyRange.ALL).join().kvs())
        .extracting(kv -> kv.value().toHex() + " " + kv.ttlMillis())
        .containsExactly("31 700000", "32 0", "00ff 3600000");
  }
}
