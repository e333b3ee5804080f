package io.quorate.region.storage;

import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.raft.LogEntry;
import io.quorate.region.command.Command;
import io.quorate.region.command.CommandExecution;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Put;
import io.quorate.region.command.Read;
import io.quorate.region.command.Result;
import io.quorate.region.command.Txn;
import io.quorate.region.command.codec.LogCodec;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.region.mvcc.RangeQuery;
import io.quorate.testing.Seeds;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads in descending key order, in every storage layout and under both rule versions. */
class ReverseReadsTest {
  private static final MvccReader.Bounds BOUNDS = new MvccReader.Bounds(1 << 20, true);
  private static final SharedStoreConfig CONFIG =
      SharedStoreConfig.defaults().withCountedBlockKeys(2).withLayout(TestStore.SMALL_LIMITS);

  private long revision = 1;

  private LoggedCommand next(Command command) {
    return new LoggedCommand(++revision, 1, IdempotencyKey.NONE, command);
  }

  private static RangeQuery reverse(RangeQuery query) {
    return query.sortedBy(RangeQuery.Target.KEY, RangeQuery.Order.DESCEND);
  }

  @Seeds(8)
  void readsMatchTheModelAtEachStepOfAnUpgrade(long seed, @TempDir Path directory) {
    Random random = new Random(seed);
    // A zero byte has different encodings in the two families.
    Bytes prefix = utf8(seed % 2 == 0 ? "k/" : "k\0/");
    Commands commands = new Commands(random, prefix);
    try (TestStore store = new TestStore(directory, CONFIG, FeatureLevels.FIRST)) {
      RegionStore region = store.create(1, KeyRange.prefix(prefix));
      EtcdModel model = new EtcdModel(region.descriptor());
      for (int step = 0; step < 80; step++) {
        switch (step) {
          case 25 -> store.raiseFeatureLevel(FeatureLevels.HEAD_INDEX);
          case 30 -> store.raiseFeatureLevel(Protocol.FEATURE_LEVEL_MAX);
          case 40, 65 -> store.database().flush();
          case 50 -> TestStore.index(region);
          default -> {}
        }
        LoggedCommand command = next(commands.command(revision + 1));
        assertThat(Entries.apply(region, List.of(command))).containsExactly(model.apply(command));
        for (long at = revision; at > 0; at -= 1 + random.nextInt(6)) {
          RangeQuery query = reverse(commands.query(at));
          assertThat(region.read(query, revision, 0, BOUNDS))
              .as("%s at step %d", query, step)
              .isEqualTo(new Outcome.Done(at, new Result.Found(model.range(query, at))));
        }
      }
    }
  }

  @Test
  void underOlderRulesAnEntryIsRefusedWhereASortWouldBe(@TempDir Path directory) {
    try (TestStore store = new TestStore(directory, CONFIG)) {
      RegionStore region = store.create(1, KeyRange.prefix(utf8("k")));
      Bytes large = Bytes.wrap(new byte[1 << 20]);
      long keys = CommandExecution.MAX_RESPONSE_BYTES / large.length();
      for (int i = 0; i < keys; i++) {
        Entries.apply(
            region,
            List.of(
                next(Put.of(utf8("ka" + i), large)), next(Put.of(utf8("kb" + i), Bytes.EMPTY))));
      }
      assertThat(readLast(region, keys - 1, LogCommands.KEY_OPERATION_RULES))
          .isInstanceOf(Outcome.Done.class);
      assertThat(readLast(region, keys, LogCommands.KEY_OPERATION_RULES))
          .isInstanceOf(Outcome.Refused.class);
      assertThat(readLast(region, keys, LogCommands.REVERSE_READ_RULES))
          .isInstanceOf(Outcome.Done.class);
    }
  }

  private Outcome readLast(RegionStore region, long keys, int rules) {
    Read read = new Read(reverse(RangeQuery.of(region.descriptor().range())).withLimit(keys));
    Txn txn = new Txn(List.of(), List.of(read, Put.of(utf8("k"), Bytes.EMPTY)), List.of());
    LogCommands entry = new LogCommands(rules, region.descriptor().epoch(), List.of(next(txn)));
    return Entries.apply(
            region, new LogEntry(region.appliedIndex() + 1, 1, Bytes.wrap(LogCodec.encode(entry))))
        .get(0);
  }
}
