package io.quorate.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushJobInfo;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

class DatabasePropertiesTest {
  @TempDir
  private Path directory;

  @Test
  void aRunningFlushIsNotCountedForEachFamily() throws Exception {
    RocksDB.loadLibrary();
    CompletableFuture<Long> running = new CompletableFuture<>();
    try (AbstractEventListener listener =
            new AbstractEventListener(AbstractEventListener.EnabledEventCallback.ON_FLUSH_BEGIN) {
              @Override
              public void onFlushBegin(RocksDB db, FlushJobInfo job) {
                try {
                  running.complete(DatabaseProperties.read(db, "rocksdb.num-running-flushes"));
                } catch (RocksDBException e) {
                  running.completeExceptionally(e);
                }
              }
            };
        Options options = new Options().setCreateIfMissing(true).setListeners(List.of(listener));
        RocksDB db = RocksDB.open(options, directory.toString());
        ColumnFamilyHandle second =
            db.createColumnFamily(new ColumnFamilyDescriptor(new byte[] {'b'}));
        FlushOptions flush = new FlushOptions()) {
      db.put(second, new byte[] {1}, new byte[] {1});
      db.flush(flush, second);
      assertThat(running.get(1, TimeUnit.MINUTES)).isEqualTo(1);
    }
  }
}
