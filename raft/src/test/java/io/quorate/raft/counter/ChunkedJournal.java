package io.quorate.raft.counter;

import io.quorate.model.Bytes;
import io.quorate.raft.LogEntry;
import io.quorate.raft.Membership;
import io.quorate.raft.StateMachine;
import io.quorate.raft.host.snapshot.ChunkedSnapshots;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.rocksdb.WriteBatch;

/** A list of all applied entries, in memory. Each is one chunk of its snapshots. Thread-safe. */
final class ChunkedJournal implements StateMachine<Long>, ChunkedSnapshots {
  final AtomicInteger downloads = new AtomicInteger();
  final AtomicInteger continued = new AtomicInteger();
  final AtomicInteger abandoned = new AtomicInteger();

  /** Receives the number of chunks that a download has stored. */
  volatile IntConsumer afterChunk = stored -> {};

  private List<Bytes> entries = new ArrayList<>();
  private long index;
  private long term;

  synchronized List<Bytes> entries() {
    return List.copyOf(entries);
  }

  @Override
  public synchronized long appliedIndex() {
    return index;
  }

  @Override
  public synchronized List<Long> apply(List<LogEntry> applied) {
    for (LogEntry entry : applied) {
      entries.add(entry.data());
      advance(entry.index(), entry.term());
    }
    return applied.stream().map(LogEntry::index).toList();
  }

  @Override
  public void onMembership(long at, long inTerm, Membership membership) {
    advance(at, inTerm);
  }

  private synchronized void advance(long at, long inTerm) {
    index = at;
    term = inTerm;
  }

  @Override
  public synchronized Pinned pin() {
    return new State(index, term, entries(), continued);
  }

  private record State(long index, long term, List<Bytes> entries, AtomicInteger continued)
      implements Chunked {
    @Override
    public Source chunks() {
      return from(0);
    }

    @Override
    public Source chunksAfter(byte[] cursor) {
      continued.incrementAndGet();
      return from(cursor[0]);
    }

    private Source from(int first) {
      Iterator<Bytes> rest = entries.listIterator(first);
      return () -> rest.hasNext() ? Optional.of(rest.next().toByteArray()) : Optional.empty();
    }

    @Override
    public byte[] description() {
      return new byte[0];
    }

    @Override
    public void write(Path directory) {
      throw new AssertionError("all stores accept chunks");
    }

    @Override
    public void close() {}
  }

  @Override
  public Receiver receive(Path files, byte[] description) {
    downloads.incrementAndGet();
    List<Bytes> stored = new ArrayList<>();
    return new Receiver() {
      @Override
      public boolean isDiskBehind() {
        return false;
      }

      @Override
      public void accept(byte[] chunk) {
        stored.add(Bytes.wrap(chunk));
        afterChunk.accept(stored.size());
      }

      @Override
      public byte[] cursor() {
        return new byte[] {(byte) stored.size()};
      }

      @Override
      public void finish() {}

      @Override
      public void close() {}

      @Override
      public void install(long at, long inTerm, Consumer<WriteBatch> raftState) {
        synchronized (ChunkedJournal.this) {
          entries = stored;
          advance(at, inTerm);
        }
      }
    };
  }

  @Override
  public boolean suffices(byte[] description) {
    return true;
  }

  @Override
  public Optional<String> refusal(byte[] description) {
    return Optional.empty();
  }

  @Override
  public void abandon() {
    abandoned.incrementAndGet();
  }

  @Override
  public void install(
      Path files, long at, long inTerm, byte[] description, Consumer<WriteBatch> raftState) {
    throw new AssertionError("all stores send chunks");
  }
}
