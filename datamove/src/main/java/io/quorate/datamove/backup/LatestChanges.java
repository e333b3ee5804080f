package io.quorate.datamove.backup;

import io.quorate.api.Internal;
import io.quorate.client.KeyValue;
import io.quorate.client.backup.BackupBlock;
import io.quorate.client.backup.BackupException;
import io.quorate.datamove.transfer.Batcher;
import io.quorate.file.Directories;
import io.quorate.model.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.rocksdb.CompressionType;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * The last change of each key, in key order. Kept in a temporary directory, so that the number of changes is limited by
 * disk space only. Changes are added on one thread; afterwards several threads can read.
 *
 * @hidden
 */
@Internal
public final class LatestChanges implements AutoCloseable {

  private static final long WRITE_BUFFER_BYTES = 32L << 20;

  private final Path directory;
  private final Options options;
  private final WriteOptions writes;
  private final RocksDB database;

  /** Creates the temporary directory. */
  public LatestChanges() {
    try {
      this.directory = Files.createTempDirectory("quorate-restore-");
      RocksDB.loadLibrary();
      this.options = new Options()
          .setCreateIfMissing(true)
          .setWriteBufferSize(WRITE_BUFFER_BYTES)
          .setCompressionType(CompressionType.LZ4_COMPRESSION);
      this.writes = new WriteOptions().setDisableWAL(true);
      this.database = RocksDB.open(options, directory.toString());
    } catch (IOException | RocksDBException e) {
      throw new BackupException("cannot create a temporary database: " + e, e);
    }
  }

  /** Adds changes; a deletion has version 0. A later change of the same key replaces an earlier one. */
  public void add(List<KeyValue> changes) {
    try (WriteBatch batch = new WriteBatch()) {
      for (KeyValue change : changes) {
        batch.put(change.key().unsafeArray(), BackupBlock.encode(List.of(change)));
      }
      database.write(writes, batch);
    } catch (RocksDBException e) {
      throw new BackupException("cannot write to the temporary database: " + e, e);
    }
  }

  /** Returns the keys that have no later change. */
  public List<KeyValue> unchanged(List<KeyValue> sorted) {
    if (sorted.isEmpty()) {
      return sorted;
    }
    List<KeyValue> left = new ArrayList<>(sorted.size());
    try (RocksIterator changes = database.newIterator()) {
      changes.seek(sorted.get(0).key().unsafeArray());
      for (KeyValue kv : sorted) {
        while (changes.isValid() && Bytes.wrap(changes.key()).compareTo(kv.key()) < 0) {
          changes.next();
        }
        if (!changes.isValid() || !Bytes.wrap(changes.key()).equals(kv.key())) {
          left.add(kv);
        }
      }
      changes.status();
    } catch (RocksDBException e) {
      throw unreadable(e);
    }
    return left;
  }

  /** Passes on the keys whose last change is a put. */
  public void puts(Consumer<List<KeyValue>> each) {
    Batcher<KeyValue> pages = Batcher.ofRequests(kv -> kv, each);
    try (RocksIterator changes = database.newIterator()) {
      for (changes.seekToFirst(); changes.isValid(); changes.next()) {
        KeyValue change = BackupBlock.decode(changes.value()).get(0);
        if (change.version() != 0) {
          pages.add(change);
        }
      }
      changes.status();
    } catch (RocksDBException e) {
      throw unreadable(e);
    }
    pages.flush();
  }

  private static BackupException unreadable(RocksDBException e) {
    return new BackupException("cannot read the temporary database: " + e, e);
  }

  @Override
  public void close() {
    database.close();
    writes.close();
    options.close();
    Directories.delete(directory);
  }
}
