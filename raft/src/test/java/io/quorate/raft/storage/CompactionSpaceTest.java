package io.quorate.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** Reads the sizes of the levels of a real database. */
class CompactionSpaceTest {
  private static final int MIB = 1 << 20;

  @TempDir
  private Path directory;

  private final Random random = new Random(1);

  private void flushMebibytes(RaftDatabase database, int count) throws RocksDBException {
    byte[] value = new byte[MIB];
    for (int i = 0; i < count; i++) {
      random.nextBytes(value);
      database.db().put(database.family("values"), new byte[] {(byte) i}, value);
    }
    database.flush();
  }

  @Test
  void countsTheFlushedFilesWithTheFirstLevel() throws RocksDBException {
    try (RaftDatabase database = RaftDatabase.open(
        directory, List.of(FamilySpec.plain("values")), RaftDatabaseConfig.defaults())) {
      assertThat(CompactionSpace.of(database)).isZero();

      flushMebibytes(database, 3);
      database.db().compactRange(database.family("values"));
      flushMebibytes(database, 2);

      assertThat(CompactionSpace.of(database)).isEqualTo(5 * MIB);
    }
  }
}
