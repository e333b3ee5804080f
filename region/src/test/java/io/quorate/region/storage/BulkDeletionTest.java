package io.quorate.region.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.raft.LogEntry;
import io.quorate.region.command.Command;
import io.quorate.region.command.CommandExecution;
import io.quorate.region.command.DeleteRange;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Put;
import io.quorate.region.command.Txn;
import io.quorate.region.command.lease.LeaseKeyCommand;
import io.quorate.region.storage.column.StoreDatabase;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Two replicas apply the same entries: one lists all tombstones, the other one has a small deletion
 * budget.
 */
class BulkDeletionTest {

  private static final SharedStoreConfig NO_CACHE = new SharedStoreConfig(0);

  @TempDir
  Path directory;

  private TestStore listing;
  private TestStore bulk;
  private RegionStore expected;
  private RegionStore actual;
  private long revision = 10;
  private int bulkDeletions;
  private final List<LoggedCommand> sent = new ArrayList<>();

  @BeforeEach
  void open() {
    listing = new TestStore(directory.resolve("listing"), NO_CACHE);
    expected = listing.create(1, KeyRange.ALL);
    bulk = new TestStore(directory.resolve("bulk"), NO_CACHE);
    actual = bulk.create(1, KeyRange.ALL);
  }

  @AfterEach
  void close() {
    listing.close();
    bulk.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void outcomesAndRecordsDoNotDependOnTheBudget(boolean cached) {
    if (cached) {
      bulk.close();
      bulk = new TestStore(directory.resolve("cached"), SharedStoreConfig.defaults());
      actual = bulk.create(1, KeyRange.ALL);
    }
    Random random = new Random(cached ? 1 : 2);
    Commands commands = new Commands(random, Bytes.utf8("k/"));
    for (int batch = 0; batch < 400; batch++) {
      List<LoggedCommand> entry = new ArrayList<>();
      for (int i = 1 + random.nextInt(25); i > 0; i--) {
        entry.add(next(random, commands));
      }
      applyToBoth(entry, random.nextInt(3) * 300L);
      for (Bytes key : commands.keys()) {
        assertThat(actual.newest(key)).as("batch %d", batch).isEqualTo(expected.newest(key));
      }
      assertSameRecords(StoreDatabase.LEASE);
      assertSameRecords(StoreDatabase.HEADS);
    }
    List.of(StoreDatabase.DATA, StoreDatabase.CHANGES, StoreDatabase.DEDUPE, StoreDatabase.META)
        .forEach(this::assertSameRecords);
    assertThat(bulkDeletions).isGreaterThan(200);
  }

  @Test
  void responseAboveTheLimitIsRefusedAtTheSameKey() {
    Bytes value = Bytes.wrap(new byte[1 << 20]);
    applyToBoth(
        IntStream.rangeClosed(0, (int) (CommandExecution.MAX_RESPONSE_BYTES / value.length()))
            .mapToObj(i -> logged(Put.of(Bytes.utf8("k" + i), value), IdempotencyKey.NONE))
            .toList(),
        0);
    DeleteRange all = new DeleteRange(KeyRange.prefix(Bytes.utf8("k")), /* previous= */ true);
    Txn twice = new Txn(List.of(), List.of(all, all), List.of());
    assertThat(applyToBoth(
            List.of(logged(all, IdempotencyKey.NONE), logged(twice, IdempotencyKey.NONE)), 0))
        .hasOnlyElementsOfType(Outcome.Refused.class);
    assertThat(actual.newest(Bytes.utf8("k0")).isLive()).isTrue();
  }

  private LoggedCommand next(Random random, Commands commands) {
    if (!sent.isEmpty() && random.nextInt(8) == 0) {
      LoggedCommand first = sent.get(sent.size() - 1 - random.nextInt(Math.min(30, sent.size())));
      IdempotencyKey key = first.idempotencyKey();
      return logged(
          first.command(), new IdempotencyKey(key.client(), key.sequence(), key.after(), true));
    }
    long lease = 1L + random.nextInt(2);
    Bytes value = Bytes.utf8("v" + revision);
    Command command = switch (random.nextInt(20)) {
      case 0, 1 -> new LeaseKeyCommand.Attach(lease, revision / 100, KeyRange.ALL, revision);
      case 2 ->
        new LeaseKeyCommand.DeleteKeys(commands.key(), lease, revision / 100 - random.nextInt(2));
      case 3, 4, 5, 6, 7, 8 -> new Put(commands.key(), value, lease, true, false, false);
      case 9, 10, 11 -> new Put(commands.key(), value, 0, true, false, false, 1_000);
      case 12, 13 -> new DeleteRange(commands.range(), random.nextBoolean());
      default -> commands.command(revision);
    };
    if (command instanceof LeaseKeyCommand || random.nextInt(4) == 0) {
      return logged(command, IdempotencyKey.NONE);
    }
    sent.add(logged(command, new IdempotencyKey(9, sent.size() + 1, revision, false)));
    return sent.get(sent.size() - 1);
  }

  private LoggedCommand logged(Command command, IdempotencyKey key) {
    return new LoggedCommand(++revision, expected.descriptor().epoch().version(), key, command);
  }

  private List<Outcome> applyToBoth(List<LoggedCommand> commands, long budget) {
    List<LogEntry> entry = List.of(Entries.next(expected, commands));
    EntryApplier few = new EntryApplier(actual, budget, new EntryApplier.Listener() {
      @Override
      public void onApplied(ApplySession session) {
        bulkDeletions += session.bulkDeletions().size();
      }
    });
    List<Outcome> outcomes = few.apply(entry, Long.MAX_VALUE).get(0).outcomes();
    assertThat(outcomes)
        .as("entry %d", entry.get(0).index())
        .isEqualTo(Entries.apply(expected, Long.MAX_VALUE, entry).get(0));
    return outcomes;
  }

  private void assertSameRecords(String family) {
    assertThat(bulk.records(family))
        .as("%s at revision %d", family, revision)
        .isEqualTo(listing.records(family));
  }
}
