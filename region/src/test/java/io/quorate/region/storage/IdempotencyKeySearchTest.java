package io.quorate.region.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.NumberChange;
import io.quorate.model.SequentialKeys;
import io.quorate.region.command.Append;
import io.quorate.region.command.Command;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Put;
import io.quorate.region.command.Update;
import io.quorate.region.storage.dedupe.IdempotencyKeySearch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Writes of clients that know only an old revision, to keys with long histories. */
final class IdempotencyKeySearchTest {
  private static final int BLOCK = IdempotencyKeySearch.BLOCK_REVISIONS;
  private static final int WRITES = 20 * BLOCK + 700;
  private static final Bytes HOT = Bytes.utf8("hot");
  private static final Bytes LOG = Bytes.utf8("log/");
  private static final Append APPEND = new Append(LOG, SequentialKeys.of(LOG, 0), HOT, 0);

  @TempDir
  private Path directory;

  private TestStore store;
  private RegionStore region;
  private long index = 1;
  private long revision;

  @BeforeEach
  void open() {
    store = new TestStore(directory, SharedStoreConfig.defaults());
    region = store.create(7, KeyRange.ALL);
  }

  @AfterEach
  void close() {
    store.close();
  }

  static Stream<Command> writes() {
    return Stream.of(new Update(HOT, new NumberChange(NumberChange.Kind.ADD, 1)), APPEND);
  }

  /** The sequence number of each write is its revision. */
  private List<Outcome> write(Command command, int times) {
    List<LoggedCommand> commands = new ArrayList<>();
    for (int i = 0; i < times; i++) {
      IdempotencyKey key = new IdempotencyKey(9, revision + 1, revision, false);
      commands.add(new LoggedCommand(++revision, 1, key, command));
    }
    return apply(commands);
  }

  private Outcome apply(IdempotencyKey key, Command command) {
    return apply(List.of(new LoggedCommand(++revision, 1, key, command))).get(0);
  }

  private List<Outcome> apply(List<LoggedCommand> commands) {
    return Entries.applyAt(region, ++index, commands);
  }

  private IdempotencyKeySearch search() {
    return store.store().idempotencyKeys();
  }

  @ParameterizedTest
  @MethodSource("writes")
  void retriesOfIdleClientsReadTheHistoryOnlyOnce(Command command) {
    write(command, WRITES);

    for (long client = 100; client < 150; client++) {
      Outcome outcome = apply(new IdempotencyKey(client << 20, 1, 0, true), command);
      assertThat(((Outcome.Done) outcome).revision()).isEqualTo(revision);
    }

    // The filters of the cache know up to eight blocks of the newest writes.
    assertThat(search().versionsRead()).isBetween(WRITES - 8L * BLOCK, WRITES + 2L * BLOCK);
  }

  @ParameterizedTest
  @MethodSource("writes")
  void aFirstAttemptDoesNotSearchTheNewestWrites(Command command) {
    write(command, 6 * BLOCK);
    long before = search().versionsRead();
    apply(new IdempotencyKey(7, 1, 2 * BLOCK, false), command);
    assertThat(search().versionsRead()).isEqualTo(before);

    Outcome retry = apply(new IdempotencyKey(8, 1, 0, true), command);
    write(command, 2 * BLOCK);
    assertThat(apply(new IdempotencyKey(8, 1, 0, false), command)).isEqualTo(retry);
  }

  @ParameterizedTest
  @MethodSource("writes")
  void retriesAreFoundAtBothEndsOfEachBlock(Command command) {
    List<Outcome> first = write(command, WRITES);

    for (int border = BLOCK; border < WRITES; border += BLOCK) {
      for (int at = border - 1; at <= border + 1; at++) {
        for (long after : List.of(0L, at - 1L)) {
          assertThat(apply(new IdempotencyKey(9, at, after, true), command))
              .isEqualTo(first.get(at - 1));
        }
      }
    }
  }

  @ParameterizedTest
  @MethodSource("writes")
  void firstAttemptsThatWaitedBehindManyWritesReadTheHistoryOnlyOnce(Command command) {
    write(command, WRITES);

    for (long client = 100; client < 600; client++) {
      apply(new IdempotencyKey(client << 20, 1, 0, false), command);
    }

    assertThat(search().versionsRead()).isLessThan(2L * WRITES);
  }

  @ParameterizedTest
  @MethodSource("writes")
  void aRetryOfAnAppliedWriteReadsOnlyItsVersion(Command command) {
    List<Outcome> first = write(command, WRITES);
    int retries = 2 * BLOCK;

    for (int at = retries; at > 0; at--) {
      assertThat(apply(new IdempotencyKey(9, at, 0, true), command)).isEqualTo(first.get(at - 1));
    }

    // Each block is read once, and each retry seeks a few times.
    assertThat(search().versionsRead()).isLessThan(4L * BLOCK + 5L * retries);
  }

  @ParameterizedTest
  @MethodSource("writes")
  void keysWithEqualHashesAreDistinguished(Command command) {
    List<Outcome> first = new ArrayList<>();
    for (int client = 1; client <= 3; client++) {
      first.add(apply(new IdempotencyKey(client, 1_000_000 - client, revision, false), command));
      write(command, 10);
    }
    write(command, WRITES);

    for (int client = 1; client <= 3; client++) {
      assertThat(apply(new IdempotencyKey(client, 1_000_000 - client, 0, true), command))
          .isEqualTo(first.get(client - 1));
    }
    Outcome other = apply(new IdempotencyKey(4, 1_000_000 - 4, 0, true), command);
    assertThat(((Outcome.Done) other).revision()).isEqualTo(revision);
  }

  @Test
  void aRangeIsSearchedWithinAndBeyondItsHotKeys() {
    write(Put.of(Bytes.utf8("z"), HOT), 1);
    write(Put.of(HOT, HOT), WRITES);

    for (long at : List.of(1L, 2L, (long) WRITES)) {
      assertThat(search().find(KeyRange.ALL, new IdempotencyKey(9, at, 0, true), revision))
          .hasValue(at);
    }
    assertThat(search().find(KeyRange.ALL, new IdempotencyKey(8, 5, 0, true), revision))
        .isEmpty();
    assertThat(search().versionsRead()).isLessThan(2L * WRITES);
  }

  @Test
  void blocksOfAPartOfTheAppendsAreNotUsedAfterAMerge() {
    write(APPEND, WRITES);
    KeyRange left = KeyRange.of(Bytes.EMPTY, SequentialKeys.of(LOG, 10L * BLOCK + 5));
    IdempotencyKey late = new IdempotencyKey(9, 10L * BLOCK + 9, 0, true);

    assertThat(search().find(APPEND, left, late, revision)).isEmpty();
    assertThat(search().find(APPEND, KeyRange.ALL, late, revision)).hasValue(late.sequence());
  }
}
