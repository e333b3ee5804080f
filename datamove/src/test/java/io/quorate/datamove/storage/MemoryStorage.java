package io.quorate.datamove.storage;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Files in memory, complete or absent as in S3. The process that uses it can be "killed" before any
 * write.
 */
public final class MemoryStorage implements FileStorage {
  private final NavigableMap<String, byte[]> files = new TreeMap<>();
  private int writesLeft = Integer.MAX_VALUE;

  /** Lets later writes fail after a number of successful ones. */
  public void failAfter(int writes) {
    writesLeft = writes;
  }

  private void beforeWrite() {
    if (writesLeft == 0) {
      throw new StorageException("killed");
    }
    writesLeft--;
  }

  @Override
  public List<Entry> list() {
    return files.entrySet().stream()
        .map(file -> new Entry(file.getKey(), false, file.getValue().length))
        .toList();
  }

  @Override
  public FileStorage folder(String name) {
    throw new UnsupportedOperationException(name);
  }

  @Override
  public InputStream read(String name) {
    byte[] content = files.get(name);
    if (content == null) {
      throw new StorageException.Missing(name + " does not exist", new IllegalStateException());
    }
    return new ByteArrayInputStream(content);
  }

  @Override
  public NewFile create(String name) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    return new NewFile() {
      @Override
      public void write(byte[] bytes) {
        content.writeBytes(bytes);
      }

      @Override
      public void finish() {
        put(name, content.toByteArray());
      }

      @Override
      public void close() {
        // Nothing remains of an unfinished file.
      }
    };
  }

  @Override
  public void put(String name, byte[] content) {
    beforeWrite();
    files.put(name, content);
  }

  @Override
  public void delete(String name) {
    beforeWrite();
    files.remove(name);
  }

  @Override
  public void deleteAll() {
    files.clear();
  }

  @Override
  public void sync() {
    // There is nothing to do.
  }

  @Override
  public WriterLock lock(String name) {
    throw new UnsupportedOperationException(name);
  }
}
