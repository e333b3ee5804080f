package io.quorate.raft.segment;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.CompletionHandler;
import java.nio.channels.FileLock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;

/**
 * Records the writes and syncs of a segment. A kill cannot show a missing sync, since the kernel
 * keeps the data. Not thread-safe.
 */
final class ObservedChannel extends AsynchronousFileChannel {
  private final AsynchronousFileChannel file;
  private final List<String> calls = new ArrayList<>();

  private ObservedChannel(AsynchronousFileChannel file) {
    this.file = file;
  }

  /** Returns a list that receives the further calls for the newest segment of the log. */
  static List<String> callsOf(SegmentedLog log) throws ReflectiveOperationException {
    Field current = SegmentedLog.class.getDeclaredField("current");
    Field channel = SegmentFile.class.getDeclaredField("channel");
    Field.setAccessible(new Field[] {current, channel}, true);
    ObservedChannel observed =
        new ObservedChannel((AsynchronousFileChannel) channel.get(current.get(log)));
    channel.set(current.get(log), observed);
    return observed.calls;
  }

  @Override
  public void force(boolean metaData) throws IOException {
    file.force(metaData);
    calls.add("sync");
  }

  @Override
  public Future<Integer> write(ByteBuffer source, long position) {
    calls.add("write");
    return file.write(source, position);
  }

  @Override
  public <A> void write(
      ByteBuffer source,
      long position,
      A attachment,
      CompletionHandler<Integer, ? super A> handler) {
    calls.add("write");
    file.write(source, position, attachment, handler);
  }

  @Override
  public Future<Integer> read(ByteBuffer target, long position) {
    return file.read(target, position);
  }

  @Override
  public <A> void read(
      ByteBuffer target,
      long position,
      A attachment,
      CompletionHandler<Integer, ? super A> handler) {
    file.read(target, position, attachment, handler);
  }

  @Override
  public long size() throws IOException {
    return file.size();
  }

  @Override
  public AsynchronousFileChannel truncate(long size) throws IOException {
    return file.truncate(size);
  }

  @Override
  public <A> void lock(
      long position,
      long size,
      boolean shared,
      A attachment,
      CompletionHandler<FileLock, ? super A> handler) {
    file.lock(position, size, shared, attachment, handler);
  }

  @Override
  public Future<FileLock> lock(long position, long size, boolean shared) {
    return file.lock(position, size, shared);
  }

  @Override
  public FileLock tryLock(long position, long size, boolean shared) throws IOException {
    return file.tryLock(position, size, shared);
  }

  @Override
  public boolean isOpen() {
    return file.isOpen();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
