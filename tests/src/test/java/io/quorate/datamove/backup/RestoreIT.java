package io.quorate.datamove.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.auth.AuthImage;
import io.quorate.client.CopyClients;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.lease.LeaseStatus;
import io.quorate.datamove.TestCluster;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.embedded.FreePorts;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.testing.AwkwardData;
import io.quorate.testing.EtcdProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores backups and snapshots of awkward data. */
class RestoreIT {
  @TempDir
  static Path directory;

  private static AwkwardData.Content expected;
  private static Path backup;
  private static Path snapshot;
  private final List<String> progress = new CopyOnWriteArrayList<>();

  @BeforeAll
  static void save() throws IOException {
    try (TestCluster source = TestCluster.start()) {
      expected = source
          .data
          .write(TestCluster.REQUEST_BYTES)
          .addUsers()
          .addRoles()
          .enableAuth()
          .read();
      source.data.writeExpiring();
      snapshot = source.data.saveSnapshot(directory.resolve("snapshot"));
      backup = directory.resolve("backup");
      new BackupLoop(source.client(), backup, 2, 0, line -> {}).run();
    }
  }

  private RestoreLoop.Restored restore(
      QuorateClient into, BackupSource source, RestoreOptions options) {
    return new RestoreLoop(into, source, options, progress::add).run();
  }

  /** Returns a source that fails when it has passed on a number of keys. */
  private static BackupSource killedAfter(BackupSource source, int keys) {
    AtomicInteger left = new AtomicInteger(keys);
    return new BackupSource() {
      @Override
      public Manifest manifest() {
        return source.manifest();
      }

      @Override
      public Optional<AuthImage> auth() {
        return source.auth();
      }

      @Override
      public void verify(Manifest.BackupFile file) {
        source.verify(file);
      }

      @Override
      public void read(Manifest.BackupFile file, Consumer<List<KeyValue>> each) {
        source.read(
            file,
            kvs -> kvs.forEach(kv -> {
              if (left.decrementAndGet() < 0) {
                throw new IllegalStateException("killed");
              }
              each.accept(List.of(kv));
            }));
      }
    };
  }

  private void restoreWithAKill(TestCluster target, BackupSource source, RestoreOptions options) {
    assertThatThrownBy(() ->
            restore(target.client(), killedAfter(source, expected.keys().size() - 20), options))
        .hasMessage("killed");
    try (QuorateClient inspector = CopyClients.ofAnyRun(target.client())) {
      assertThat(inspector.count(KeyRange.ALL).join())
          .isBetween(1L, expected.keys().size() - 1L);
    }
    // Automatic compaction passes the backup's revision while no restore runs.
    target.client().compact(target.client().snapshot().join().revision()).join();
    assertThat(target.client().placement().history().show().join().getBarriersList())
        .as("keeps the GC safe point below the remaining keys")
        .hasSize(1);
    restore(target.client(), source, options.withResume());
    assertThat(target.client().placement().history().show().join().getBarriersList())
        .isEmpty();
  }

  @Test
  void aBackupIsRestoredWholeAfterAKillAndFarAboveItsRevision() {
    try (TestCluster target = TestCluster.start()) {
      BackupSource source = RestoreLoop.source(backup);
      BackupCheck.run(source);
      restoreWithAKill(target, source, RestoreOptions.DEFAULT.withBumpRevision(1_000_000));
      target.assertHas(expected);
      assertThat(target.client().placement().oracle().current().join().compacted())
          .isGreaterThan(source.manifest().revision() + 1_000_000);
    }
  }

  @Test
  void aSnapshotIsRestoredWholeAfterAKill() {
    try (TestCluster target = TestCluster.start()) {
      restoreWithAKill(target, new SnapshotSource(snapshot), RestoreOptions.DEFAULT);
      target.assertHas(expected);
    }
  }

  @Test
  void aClusterThatCannotBeClosedIsRefusedUnlessTheOperatorAcceptsIt() {
    try (EmbeddedCluster withoutKey = TestCluster.oneStore().pds(1).start()) {
      QuorateClient client = withoutKey.client();
      BackupSource source = RestoreLoop.source(backup);
      Bytes prefix = Bytes.utf8("leased/");
      assertThatThrownBy(() -> restore(client, source, RestoreOptions.DEFAULT))
          .hasMessageContainingAll("--cluster-key", "--without-auth");
      assertThatThrownBy(() -> new PrefixRestore(client, source, prefix, prefix).run())
          .hasMessageContaining("--without-auth");
      assertThat(client.count(KeyRange.ALL).join()).isZero();
      assertThat(
              restore(client, source, RestoreOptions.DEFAULT.withOpenTarget()).keys())
          .isEqualTo(source.manifest().keys());
    }
  }

  @Test
  void aPrefixOfABackupKeepsItsLeasesAndItsLargestValues() {
    try (TestCluster target = TestCluster.start()) {
      BackupSource source = RestoreLoop.source(backup);
      RestoreOptions open = RestoreOptions.DEFAULT.withOpenTarget();
      assertThatThrownBy(() -> new PrefixRestore(
                  target.client(),
                  killedAfter(source, 700),
                  Bytes.EMPTY,
                  Bytes.EMPTY,
                  open,
                  line -> {})
              .run())
          .hasMessage("killed");
      new PrefixRestore(
              target.client(), source, Bytes.EMPTY, Bytes.EMPTY, open.withResume(), line -> {})
          .run();
      assertThat(withoutRevisions(target.data.read())).isEqualTo(withoutRevisions(expected));
      LeaseStatus lease = target.client().leases().timeToLive(-7, true).join();
      assertThat(lease.keys()).hasSize(5);
      assertThat(lease.ttlSeconds()).isBetween(3_000L, 4_000L);
    }
  }

  private static List<String> withoutRevisions(AwkwardData.Content content) {
    return content.keys().stream()
        .map(key -> key.replaceAll(" create=.* lease=", " "))
        .toList();
  }

  @Test
  void aSnapshotOfEtcdIsRestoredWithRevisionsLeasesAndPasswords(@TempDir Path data)
      throws IOException {
    Path file = data.resolve("snapshot.db");
    AwkwardData.Content inEtcd;
    long last;
    try (EtcdProcess etcd = EtcdProcess.start(
        EtcdProcess.installed().orElseThrow(),
        data,
        FreePorts.take(2),
        "--max-request-bytes=" + TestCluster.REQUEST_BYTES)) {
      AwkwardData source = new AwkwardData(etcd.channel()).write(TestCluster.REQUEST_BYTES - 100);
      source.writeMany(3_000);
      last = source.deleteMany();
      // Only the compacted revision remains of the last write.
      var _ = KVGrpc.newBlockingStub(etcd.channel())
          .compact(
              CompactionRequest.newBuilder().setRevision(last).setPhysical(true).build());
      inEtcd = source.addUsers().addRoles().enableAuth().read();
      source.saveSnapshot(file);
    }
    try (TestCluster target = TestCluster.start();
        BackupSource source = new EtcdSnapshotSource(file, true)) {
      assertThat(restore(target.client(), source, RestoreOptions.DEFAULT).revision())
          .isEqualTo(last);
      target.assertHas(inEtcd);
    }
    assertCorruptionIsRefused(file);
  }

  private static void assertCorruptionIsRefused(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(bytes, bytes.length - 32));
    assertThatThrownBy(() -> new EtcdSnapshotSource(file, true))
        .hasMessageContaining("--skip-hash-check");
    new EtcdSnapshotSource(file, false).close();
    Files.write(file, Arrays.copyOf(bytes, 1 << 20));
    assertThatThrownBy(() -> new EtcdSnapshotSource(file, false)).hasMessageContaining("truncated");
    bytes[bytes.length / 2] ^= 1;
    Files.write(file, bytes);
    assertThatThrownBy(() -> new EtcdSnapshotSource(file, false))
        .hasMessageContaining("checksum mismatch");
  }
}
