package io.quorate.region.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.raft.LogEntry;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.region.command.Command;
import io.quorate.region.command.Compare;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Put;
import io.quorate.region.command.Txn;
import io.quorate.region.command.codec.HintedCommands;
import io.quorate.region.command.codec.LogCodec;
import io.quorate.region.replica.SnapshotTransfers;
import io.quorate.region.storage.column.HeadIndex;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.format.HeadHints;
import io.quorate.testing.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;

/**
 * A leader reads hints of any age, and applies its entries without them. A follower with another
 * layout uses them, in batches of any size. Both must have the same outcomes and versions.
 */
final class HintProperties {
  private static final RegionId ID = new RegionId(1);

  @TempDir
  Path directory;

  private TestStore leaderStore;
  private TestStore followerStore;
  private RegionStore leader;
  private RegionStore follower;
  private final List<LogEntry> unapplied = new ArrayList<>();
  private final List<List<Outcome>> expected = new ArrayList<>();
  private long revision = 1;

  @BeforeEach
  void open() {
    leaderStore = new TestStore(
        directory.resolve("leader"),
        SharedStoreConfig.defaults().withLayout(new LayoutLimits(80, 90, 1)));
    followerStore = new TestStore(
        directory.resolve("follower"), new SharedStoreConfig(0), FeatureLevels.HEAD_INDEX);
    leader = leaderStore.create(ID.value(), KeyRange.ALL);
    follower = followerStore.create(ID.value(), KeyRange.ALL);
  }

  @AfterEach
  void close() {
    leaderStore.close();
    followerStore.close();
  }

  private void propose(List<Command> commands, HeadHints hints) {
    List<LoggedCommand> logged = commands.stream()
        .map(command -> new LoggedCommand(
            ++revision, 1, new IdempotencyKey(5, revision, revision - 1, false), command))
        .toList();
    LogCommands entry = LogCommands.of(RegionEpoch.FIRST, logged);
    expected.add(Entries.apply(leader, logged));
    unapplied.add(new LogEntry(
        leader.appliedIndex(),
        1,
        Bytes.wrap(LogCodec.encodeHinted(new HintedCommands(entry, hints.encode(logged))))));
  }

  private void follow(long writeBytes) {
    assertThat(Entries.apply(follower, writeBytes, unapplied)).isEqualTo(expected);
    unapplied.clear();
    expected.clear();
  }

  private void sendSnapshot() throws Exception {
    SnapshotTransfers.replace(leaderStore, followerStore, follower);
    unapplied.clear();
    expected.clear();
  }

  @Seeds(8)
  void hintsChangeNothing(long seed) throws Exception {
    Random random = new Random(seed);
    Commands commands = new Commands(random, Bytes.utf8("k/"));
    List<HeadHints> read = new ArrayList<>();
    for (int step = 1; step <= 300; step++) {
      read.add(0, leader.hints().read(commands.keys()));
      propose(
          Stream.generate(() -> commands.command(revision))
              .limit(1 + random.nextInt(3))
              .toList(),
          read.get(random.nextInt(Math.min(read.size(), random.nextBoolean() ? 2 : 14))));
      if (step == 40) {
        followerStore.raiseFeatureLevel(FeatureLevels.NEWEST);
      }
      if (step % 110 == 0) {
        sendSnapshot();
      } else if (random.nextBoolean()) {
        follow(random.nextInt(3) == 0 ? 0 : Long.MAX_VALUE);
        assertThat(TestStore.versions(followerStore.store(), KeyRange.ALL))
            .isEqualTo(TestStore.versions(leaderStore.store(), KeyRange.ALL));
      } else if (random.nextInt(10) == 0) {
        follower = followerStore.store().open(ID);
        TestStore.index(follower);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFollowerDoesNotReadAKeyWithAHint(boolean conditional) throws RocksDBException {
    Put put = Put.of(Bytes.utf8("k"), Bytes.utf8("v"));
    propose(List.of(put), HeadHints.NONE);
    follow(0);
    RaftDatabase database = followerStore.database();
    database
        .db()
        .put(database.family(StoreDatabase.HEADS), HeadIndex.storageKey(put.key()), new byte[1]);

    propose(List.of(conditional ? ifUnchanged(put) : put), leader.hints().read(List.of(put.key())));
    follow(0);

    assertThat(follower.newest(put.key()).version()).isEqualTo(2);
  }

  @Test
  void hintsOfTransactionsFollowThoseThatOlderBuildsKnow() {
    Put first = Put.of(Bytes.utf8("a"), Bytes.utf8("v"));
    Put second = Put.of(Bytes.utf8("b"), Bytes.utf8("v"));
    propose(List.of(first, second), HeadHints.NONE);
    HeadHints hints = leader.hints().read(List.of(first.key(), second.key()));
    List<LoggedCommand> both = Stream.<Command>of(ifUnchanged(first), second)
        .map(command -> new LoggedCommand(9, 1, IdempotencyKey.NONE, command))
        .toList();
    // Older builds skip transactions, both when they write and when they read hints.
    List<LoggedCommand> puts = both.subList(1, 2);

    assertThat(HeadHints.decode(hints.encode(both), both)).isEqualTo(hints);
    HeadHints ofPuts = leader.hints().read(List.of(second.key()));
    assertThat(HeadHints.decode(hints.encode(both), puts)).isEqualTo(ofPuts);
    assertThat(HeadHints.decode(hints.encode(puts), both)).isEqualTo(ofPuts);
  }

  private Txn ifUnchanged(Put put) {
    Compare unchanged = new Compare(
        KeyRange.single(put.key()),
        Compare.Target.MOD,
        Compare.Relation.EQUAL,
        revision,
        Bytes.EMPTY);
    return new Txn(List.of(unchanged), List.of(put), List.of());
  }
}
