package io.quorate.region.storage.format;

import io.quorate.model.Bytes;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Put;
import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The heads that a leader has found for the puts of a log entry, so that no replica needs to read them: {@code index}, then for
 * each put {@code 0} or {@code 1 ‖ head}.
 *
 * @param index applied index of the leader before it read them. A head is right unless a later entry has written its key
 */
public record HeadHints(long index, Map<Bytes, Head> heads) {
  public static final HeadHints NONE = new HeadHints(0, Map.of());

  /** Returns no bytes if there are no heads. */
  public Bytes encode(List<LoggedCommand> commands) {
    if (heads.isEmpty()) {
      return Bytes.EMPTY;
    }
    int bytes = 0;
    for (Head head : heads.values()) {
      bytes += 48 + head.version().value().length();
    }
    ByteWriter out = new ByteWriter(bytes).putVarint(index);
    Set<Bytes> written = new HashSet<>();
    for (LoggedCommand logged : commands) {
      if (logged.command() instanceof Put put) {
        Head head = written.add(put.key()) ? heads.get(put.key()) : null;
        out.putByte(head == null ? 0 : 1);
        if (head != null) {
          head.write(out);
        }
      }
    }
    return Bytes.wrap(out.toByteArray());
  }

  public static HeadHints decode(Bytes encoded, List<LoggedCommand> commands) {
    if (encoded.isEmpty()) {
      return NONE;
    }
    ByteReader in = new ByteReader(encoded.unsafeArray(), "hints of a log entry");
    long index = in.takeVarint();
    Map<Bytes, Head> heads = new HashMap<>(2 * commands.size());
    for (LoggedCommand logged : commands) {
      if (logged.command() instanceof Put put && in.takeByte() != 0) {
        heads.put(put.key(), Head.read(in));
      }
    }
    return new HeadHints(index, heads);
  }
}
