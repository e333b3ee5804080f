package io.quorate.datamove.mirror;

import io.quorate.model.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Divides writes into transactions. Stateless. */
final class Chunks {
  /** Below etcd's default limit of operations in a transaction. */
  private static final int MAX_WRITES = 100;

  /** Below etcd's default limit of a request. */
  private static final int MAX_BYTES = 1 << 20;

  private Chunks() {}

  /** Returns the writes in chunks of limited size. One write that exceeds the limit alone is a chunk of its own. */
  static List<List<Map.Entry<Bytes, Optional<Bytes>>>> of(Map<Bytes, Optional<Bytes>> writes) {
    List<List<Map.Entry<Bytes, Optional<Bytes>>>> chunks = new ArrayList<>();
    List<Map.Entry<Bytes, Optional<Bytes>>> last = new ArrayList<>();
    long size = 0;
    for (Map.Entry<Bytes, Optional<Bytes>> write : writes.entrySet()) {
      int more = bytes(write);
      if (!last.isEmpty() && (last.size() == MAX_WRITES || size + more > MAX_BYTES)) {
        chunks.add(last);
        last = new ArrayList<>();
        size = 0;
      }
      last.add(write);
      size += more;
    }
    if (!last.isEmpty()) {
      chunks.add(last);
    }
    return chunks;
  }

  /** Returns the size of a write in bytes, with a margin for the message around it. */
  private static int bytes(Map.Entry<Bytes, Optional<Bytes>> write) {
    return 32 + write.getKey().length() + write.getValue().map(Bytes::length).orElse(0);
  }
}
