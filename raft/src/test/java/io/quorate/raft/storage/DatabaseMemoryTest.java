package io.quorate.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.memory.MemoryBudget;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.WriteBatch;

/** The sizes of a database must follow from the memory budget of its process. */
class DatabaseMemoryTest {
  private static final long MB = 1 << 20;
  private static final int VALUE_BYTES = 1 << 16;

  @TempDir
  private Path directory;

  private static RaftDatabaseConfig within(long megabytes) {
    return RaftDatabaseConfig.within(MemoryBudget.ofStore(megabytes * MB), 2, 100_000);
  }

  private RaftDatabase open(String name, RaftDatabaseConfig config) {
    return RaftDatabase.open(directory.resolve(name), List.of(FamilySpec.plain("data")), config);
  }

  @Test
  void cacheHoldsBlocksAndWriteBuffers() {
    RaftDatabaseConfig large = within(8192);
    try (RaftDatabase small = open("small", within(384));
        RaftDatabase spacious = open("large", large)) {
      assertThat(small.properties()).containsEntry("rocksdb.block-cache-capacity", 67 * MB);
      assertThat(spacious.properties())
          .containsEntry("rocksdb.block-cache-capacity", (3094 + 256) * MB);
    }
    assertThat(large.openFiles()).isEqualTo(8192);
    assertThat(
            RaftDatabaseConfig.within(MemoryBudget.ofStore(8192 * MB), 2, 512).openFiles())
        .isEqualTo(512);
  }

  @Test
  void writeBuffersAreFlushedBeforeTheyExceedTheirPartAndCountInTheCache() throws Exception {
    RaftDatabaseConfig config = within(384);
    try (RaftDatabase database = open("written", config)) {
      long greatest = 0;
      for (int i = 0; i < 2 * config.writeBufferBytes() / VALUE_BYTES; i++) {
        try (WriteBatch batch = new WriteBatch()) {
          byte[] key = ByteBuffer.allocate(Integer.BYTES).putInt(i).array();
          batch.put(database.family("data"), key, new byte[VALUE_BYTES]);
          database.write(batch);
        }
        long buffers = (long) database.property("rocksdb.cur-size-all-mem-tables");
        double cached = database.property("rocksdb.block-cache-usage");
        // A flush may free a buffer between the reads.
        assertThat(cached)
            .isGreaterThanOrEqualTo(
                database.property("rocksdb.cur-size-all-mem-tables") * 0.9 - MB);
        greatest = Math.max(greatest, buffers);
      }
      assertThat(greatest).isBetween(config.writeBufferBytes() / 8, config.writeBufferBytes());
    }
  }
}
