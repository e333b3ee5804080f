package io.quorate.region.transaction;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.NumberChange;
import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * Everything that a transaction writes in one region, and everything it read there that must not
 * have changed.
 *
 * @param writes each key at most once
 * @param reads ranges of one or more keys
 */
public record ReadWriteSet(List<Write> writes, List<KeyRange> reads) {
  /**
   * Planned write of one key.
   *
   * @param update computes the value from the newest version; the intent has none then
   * @param keepsLease whether a put keeps the lease of the newest version; the intent has none then
   * @param shared whether a blind update asks for a lock that it shares with other updates
   */
  public record Write(
      Bytes key,
      WriteLock.Intent intent,
      Optional<NumberChange> update,
      boolean keepsLease,
      boolean shared) {
    /** Creates a write that needs an exclusive lock. */
    public Write(
        Bytes key, WriteLock.Intent intent, Optional<NumberChange> update, boolean keepsLease) {
      this(key, intent, update, keepsLease, false);
    }

    /** Creates an update, or a write with the lease of its intent. */
    public Write(Bytes key, WriteLock.Intent intent, Optional<NumberChange> update) {
      this(key, intent, update, false);
    }

    /** Creates a put or a deletion. */
    public Write(Bytes key, WriteLock.Intent intent) {
      this(key, intent, Optional.empty());
    }

    /** Returns the key, or the range of a deletion. */
    public KeyRange keys() {
      return intent.keysFrom(key);
    }

    /**
     * Returns the intent with its final value and lease. An update must have a result in this
     * state.
     */
    public WriteLock.Intent evaluate(VersionSource state) {
      if (keepsLease) {
        return new WriteLock.Intent(
            intent.sub(), false, state.head(key).lease(), intent.value(), 0, intent.blind());
      }
      if (update.isEmpty()) {
        return intent;
      }
      Version newest = state.newest(key);
      Bytes value = NumberChange.format(update.get().applyTo(newest.liveValue()).orElseThrow());
      return new WriteLock.Intent(
          intent.sub(), false, newest.lease(), value, newest.ttlMillis(), intent.blind());
    }
  }

  public ReadWriteSet {
    writes = List.copyOf(writes);
    reads = List.copyOf(reads);
  }

  /** Returns the same with exclusive locks. */
  public ReadWriteSet withoutSharing() {
    return new ReadWriteSet(
        writes.stream()
            .map(
                write -> new Write(write.key(), write.intent(), write.update(), write.keepsLease()))
            .toList(),
        reads);
  }

  public boolean within(KeyRange region) {
    for (Write write : writes) {
      if (write.intent().range().isPresent()
          ? !region.contains(write.keys())
          : !region.contains(write.key())) {
        return false;
      }
    }
    return Ranges.within(reads, region);
  }

  public void addWritten(Consumer<KeyRange> to) {
    writes.forEach(write -> to.accept(write.keys()));
  }

  /** Returns whether any write is not a deletion. */
  public boolean addsData() {
    return writes.stream().anyMatch(write -> !write.intent().delete());
  }

  /** Passes each key that is attached to a lease, with the id of the lease. */
  public void addLeased(ObjLongConsumer<Bytes> to) {
    for (Write write : writes) {
      if (write.intent().lease() != 0) {
        to.accept(write.key(), write.intent().lease());
      }
    }
  }

  public int weight() {
    int weight = Ranges.weight(reads);
    for (Write write : writes) {
      weight += 32
          + write.key().length()
          + write.intent().value().length()
          + write.intent().range().map(range -> range.end().length()).orElse(0);
    }
    return weight;
  }

  public void write(ByteWriter out) {
    out.putVarint(writes.size());
    for (Write write : writes) {
      out.putBytes(write.key());
      LockCodec.write(out, write);
    }
    Ranges.write(out, reads);
  }

  public static ReadWriteSet read(ByteReader in) {
    int count = in.takeCount();
    List<Write> writes = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      writes.add(LockCodec.readWrite(in, in.takeBytes()));
    }
    return new ReadWriteSet(writes, Ranges.read(in));
  }
}
