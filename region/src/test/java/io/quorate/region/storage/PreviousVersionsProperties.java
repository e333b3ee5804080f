package io.quorate.region.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionEpoch;
import io.quorate.region.command.Command;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Mutation;
import io.quorate.region.mvcc.Version;
import io.quorate.testing.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;

/** What apply hands to the watchers must be what they would read from disk. */
final class PreviousVersionsProperties {
  @TempDir
  Path directory;

  @Seeds(8)
  void knownPreviousVersionsEqualTheStoredOnes(long seed) {
    Random random = new Random(seed);
    Commands commands = new Commands(random, Bytes.utf8("k/"));
    int known = 0;
    try (TestStore store = new TestStore(
        directory, SharedStoreConfig.defaults().withLayout(new LayoutLimits(80, 90, 1)))) {
      RegionStore region = store.create(1, KeyRange.ALL);
      long revision = 1;
      for (int step = 0; step < 200; step++) {
        List<LoggedCommand> logged = new ArrayList<>();
        for (int left = 1 + random.nextInt(6); left > 0; left--) {
          Command command = commands.command(revision);
          logged.add(new LoggedCommand(++revision, 1, IdempotencyKey.NONE, command));
        }
        ApplySession session = region.begin(logged.size() == 1 ? 0 : Long.MAX_VALUE);
        session.apply(region.appliedIndex() + 1, 1, LogCommands.of(RegionEpoch.FIRST, logged));
        session.commit();
        for (Mutation event : session.events()) {
          Version previous = session.previousVersions().before(event);
          if (previous != null) {
            known++;
            assertThat(previous.orAbsent())
                .isEqualTo(
                    region.at(event.key(), event.version().modRevision() - 1).orAbsent());
          }
        }
      }
    }
    assertThat(known).isGreaterThan(50);
  }
}
