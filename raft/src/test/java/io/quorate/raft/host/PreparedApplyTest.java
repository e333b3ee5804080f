package io.quorate.raft.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.model.Bytes;
import io.quorate.raft.LogEntry;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.raft.storage.RaftDatabaseConfig;
import io.quorate.raft.storage.SharedWrite;
import io.quorate.raft.storage.WriteBatchEncoder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PreparedApplyTest {
  private static final List<LogEntry> ENTRIES = List.of(new LogEntry(5, 1, Bytes.utf8("entry")));
  private final List<String> seen = new ArrayList<>();

  @BeforeAll
  static void loadRocksDb(@TempDir Path directory) {
    RaftDatabase.open(directory, List.of(), RaftDatabaseConfig.defaults()).close();
  }

  /** The group "locked" cannot begin, and the group "broken" fails after the write. */
  private PreparedApply<String> group(String name) {
    SharedWrite write = new SharedWrite() {
      @Override
      public WriteBatchEncoder records() {
        return new WriteBatchEncoder(0).put(0, Bytes.utf8(name).unsafeArray(), new byte[1]);
      }

      @Override
      public boolean tryBegin() {
        return !name.equals("locked");
      }

      @Override
      public void end(boolean written) {
        seen.add(name + " " + written);
        if (name.equals("broken")) {
          throw new IllegalStateException("expected by the test");
        }
      }
    };
    return new PreparedApply<>(
        new BatchingStateMachine.Prepared<>(write, () -> List.of(name)), 5, 0);
  }

  @Test
  void aLockedOrBrokenGroupDoesNotAffectTheOthers() {
    PreparedApply<String> locked = group("locked");
    PreparedApply<String> broken = group("broken");
    PreparedApply<String> healthy = group("healthy");

    PreparedApply.writeAll(
        List.of(locked, broken, healthy), batch -> seen.add(batch.count() + " records"));

    assertThat(seen).containsExactly("2 records", "broken true", "healthy true");
    assertThat(locked.isWritten()).isFalse();
    assertThat(broken.isWritten()).as("must not be applied again").isTrue();
    assertThatThrownBy(() -> broken.finish(ENTRIES)).hasRootCauseMessage("expected by the test");
    assertThat(healthy.finish(ENTRIES)).containsExactly("healthy");
  }

  @Test
  void aFailedWriteEndsAllGroupsAsNotWritten() {
    List<PreparedApply<?>> round = List.of(group("a"), group("b"));

    assertThatThrownBy(() -> PreparedApply.writeAll(round, batch -> {
          throw new IllegalStateException("disk failed");
        }))
        .hasMessage("disk failed");

    assertThat(seen).containsExactly("a false", "b false");
    assertThat(round).noneMatch(PreparedApply::isWritten);
  }
}
