package io.quorate.raft.storage;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import io.quorate.failure.CorruptDataException;
import io.quorate.raft.ReplicaId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a log entry inside its {@link RecordFrame}: type (1 byte), term (8), and the data up to
 * the end. For a configuration entry, four lists of replicas precede the data: voters, learners,
 * former voters, former learners. The key contains the index.
 */
final class LogRecord {
  private static final int FIXED = 1 + Long.BYTES;
  private static final int REPLICA = Long.BYTES + Integer.BYTES;
  private static final short NO_LIST = -1;

  private LogRecord() {}

  /** Returns the length of the sealed record. */
  static int length(LogEntry entry) {
    int length = RecordFrame.BYTES + FIXED + dataLength(entry);
    if (isConfiguration(entry)) {
      length += listLength(entry.getPeers())
          + listLength(entry.getLearners())
          + listLength(entry.getOldPeers())
          + listLength(entry.getOldLearners());
    }
    return length;
  }

  /** Writes the sealed record. The space must have exactly the length from {@link #length}. */
  static void write(LogEntry entry, PeerIds peers, byte[] key, byte[] target, int at, int length) {
    ByteBuffer out = ByteBuffer.wrap(target, at + RecordFrame.BYTES, length - RecordFrame.BYTES);
    out.put((byte) entry.getType().getNumber()).putLong(entry.getId().getTerm());
    if (isConfiguration(entry)) {
      putList(out, peers, entry.getPeers());
      putList(out, peers, entry.getLearners());
      putList(out, peers, entry.getOldPeers());
      putList(out, peers, entry.getOldLearners());
    }
    int data = dataLength(entry);
    if (data > 0) {
      ByteBuffer source = entry.getData();
      out.put(out.position(), source, source.position(), data);
    }
    RecordFrame.seal(key, target, at, length);
  }

  /**
   * Reads a sealed record.
   *
   * @throws CorruptDataException if the record is corrupt
   */
  static LogEntry read(byte[] key, byte[] value, PeerIds peers) {
    ByteBuffer in = RecordFrame.open(key, value);
    EntryType type = EntryType.forNumber(in.get());
    if (type == null) {
      throw new CorruptDataException("log entry of unknown type");
    }
    LogEntry entry = new LogEntry(type);
    entry.setId(new LogId(RaftKeys.getLong(key, Long.BYTES), in.getLong()));
    if (isConfiguration(entry)) {
      entry.setPeers(getList(in, peers));
      entry.setLearners(getList(in, peers));
      entry.setOldPeers(getList(in, peers));
      entry.setOldLearners(getList(in, peers));
    }
    entry.setData(in.hasRemaining() ? in.slice() : LogEntry.EMPTY_DATA);
    return entry;
  }

  static boolean isConfiguration(LogEntry entry) {
    return entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION;
  }

  static int dataLength(LogEntry entry) {
    return entry.getData() == null ? 0 : entry.getData().remaining();
  }

  private static int listLength(@Nullable List<PeerId> list) {
    return Short.BYTES + (list == null ? 0 : REPLICA * list.size());
  }

  private static void putList(ByteBuffer out, PeerIds peers, @Nullable List<PeerId> list) {
    if (list == null) {
      out.putShort(NO_LIST);
      return;
    }
    out.putShort((short) list.size());
    for (PeerId peer : list) {
      ReplicaId replica = peers.toReplica(peer);
      out.putLong(replica.store()).putInt((int) replica.replica());
    }
  }

  private static @Nullable List<PeerId> getList(ByteBuffer in, PeerIds peers) {
    short size = in.getShort();
    if (size == NO_LIST) {
      return null;
    }
    List<PeerId> list = new ArrayList<>(size);
    for (int i = 0; i < size; i++) {
      list.add(peers.toPeer(new ReplicaId(in.getLong(), in.getInt())));
    }
    return list;
  }
}
