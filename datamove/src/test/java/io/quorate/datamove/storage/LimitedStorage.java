package io.quorate.datamove.storage;

import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A directory on a disk that becomes full. As on a real one, the last write leaves a part of its
 * bytes.
 */
public final class LimitedStorage implements AppendableStorage {
  private final AppendableStorage files;
  private final AtomicLong free;

  public LimitedStorage(AppendableStorage files, long free) {
    this(files, new AtomicLong(free));
  }

  private LimitedStorage(AppendableStorage files, AtomicLong free) {
    this.files = files;
    this.free = free;
  }

  /** Changes the free space. */
  public void setFree(long bytes) {
    free.set(bytes);
  }

  /** Returns the bytes that fit. */
  private byte[] fitting(byte[] bytes) {
    long before = free.getAndUpdate(left -> Math.max(0, left - bytes.length));
    return before >= bytes.length ? bytes : Arrays.copyOf(bytes, (int) before);
  }

  private static void check(byte[] bytes, byte[] written) {
    if (written.length < bytes.length) {
      throw new StorageException("cannot write: No space left on device");
    }
  }

  @Override
  public GrowingFile append(String name) {
    GrowingFile file = files.append(name);
    return new GrowingFile() {
      @Override
      public void write(byte[] bytes) {
        byte[] written = fitting(bytes);
        file.write(written);
        check(bytes, written);
      }

      @Override
      public void sync() {
        file.sync();
      }

      @Override
      public void close() {
        file.close();
      }
    };
  }

  @Override
  public NewFile create(String name) {
    NewFile file = files.create(name);
    return new NewFile() {
      @Override
      public void write(byte[] bytes) {
        byte[] written = fitting(bytes);
        file.write(written);
        check(bytes, written);
      }

      @Override
      public void finish() {
        file.finish();
      }

      @Override
      public void close() {
        file.close();
      }
    };
  }

  @Override
  public void put(String name, byte[] content) {
    check(content, fitting(content));
    files.put(name, content);
  }

  @Override
  public void complete(String name, long bytes, String finalName) {
    files.complete(name, bytes, finalName);
  }

  @Override
  public List<Entry> list() {
    return files.list();
  }

  @Override
  public FileStorage folder(String name) {
    return new LimitedStorage((AppendableStorage) files.folder(name), free);
  }

  @Override
  public InputStream read(String name) {
    return files.read(name);
  }

  @Override
  public void delete(String name) {
    files.delete(name);
  }

  @Override
  public void deleteAll() {
    files.deleteAll();
  }

  @Override
  public void sync() {
    files.sync();
  }

  @Override
  public WriterLock lock(String name) {
    return files.lock(name);
  }

  @Override
  public String toString() {
    return files.toString();
  }
}
