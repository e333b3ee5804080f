package io.quorate.region.storage;

import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.format.SnapshotChunk;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BloomFilter;
import org.rocksdb.EnvOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/**
 * Writes the records of a snapshot to table files named {@code family-number.sst}. Column families
 * without records have no file. Not thread-safe. Blocks on disk I/O.
 */
final class SnapshotFileWriter implements AutoCloseable {
  private static final long FILE_BYTES = 64L << 20;

  private record OpenFile(String family, Options options, SstFileWriter writer) {}

  private final Path directory;
  private final BloomFilter bloom = new BloomFilter(StoreFamilies.BLOOM_BITS, false);
  private final EnvOptions env = new EnvOptions();
  private @Nullable OpenFile file;
  private int number;
  private long bytes;

  SnapshotFileWriter(Path directory) {
    this.directory = directory;
  }

  /** Adds a record. Those of a family must follow each other, in key order. */
  void put(String family, SnapshotChunk.Entry entry) {
    if (file != null && (bytes >= FILE_BYTES || !file.family().equals(family))) {
      finish();
    }
    try {
      OpenFile to = file != null ? file : open(family);
      to.writer().put(entry.key().unsafeArray(), entry.value().unsafeArray());
      bytes += entry.key().length() + entry.value().length();
    } catch (RocksDBException e) {
      throw failed(e);
    }
  }

  private OpenFile open(String family) throws RocksDBException {
    Options options = StoreFamilies.fileOptions(family, bloom);
    OpenFile opened = new OpenFile(family, options, new SstFileWriter(env, options));
    file = opened;
    bytes = 0;
    String name = String.format(Locale.ROOT, "%s-%04d.sst", family, ++number);
    opened.writer().open(directory.resolve(name).toString());
    return opened;
  }

  /** Completes the current file. It is durable when the method returns. */
  void finish() {
    try {
      if (file != null) {
        file.writer().finish();
      }
    } catch (RocksDBException e) {
      throw failed(e);
    } finally {
      closeFile();
    }
  }

  private RuntimeException failed(RocksDBException cause) {
    return StoreDatabase.failed("writing a snapshot to " + directory, cause);
  }

  private void closeFile() {
    if (file != null) {
      file.writer().close();
      file.options().close();
      file = null;
    }
  }

  @Override
  public void close() {
    closeFile();
    env.close();
    bloom.close();
  }
}
