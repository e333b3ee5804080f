package io.quorate.region.storage.format;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.command.Command;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Put;
import io.quorate.region.command.Txn;
import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The heads that a leader has found for the writes of a log entry, so that no replica needs to read
 * them: {@code index}, then for each put {@code 0} or {@code 1 ‖ head}, then the same for each
 * transaction with a {@linkplain #key hinted key}. Builds that have hints only for puts neither
 * write nor read that last part.
 *
 * @param index applied index of the leader before it read them. A head is right unless a later
 *     entry has written its key
 */
public record HeadHints(long index, Map<Bytes, Head> heads) {
  public static final HeadHints NONE = new HeadHints(0, Map.of());

  /**
   * Returns the key whose head may be sent for a command; null if there is none. A transaction has
   * at most one, that of its first compare, so that a short command cannot make a long entry.
   */
  public static @Nullable Bytes key(Command command) {
    if (command instanceof Txn txn && !txn.compares().isEmpty()) {
      KeyRange compared = txn.compares().get(0).range();
      return compared.isSingle() ? compared.start() : null;
    }
    return command instanceof Put put ? put.key() : null;
  }

  /** Returns the keys of the commands of one type, in their order. */
  private static List<Bytes> keys(List<LoggedCommand> commands, Class<? extends Command> type) {
    List<Bytes> keys = new ArrayList<>(commands.size());
    for (LoggedCommand logged : commands) {
      Bytes key = type.isInstance(logged.command()) ? key(logged.command()) : null;
      if (key != null) {
        keys.add(key);
      }
    }
    return keys;
  }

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
    List<Bytes> keys = keys(commands, Put.class);
    keys.addAll(keys(commands, Txn.class));
    for (Bytes key : keys) {
      Head head = written.add(key) ? heads.get(key) : null;
      out.putByte(head == null ? 0 : 1);
      if (head != null) {
        head.write(out);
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
    read(in, keys(commands, Put.class), heads);
    if (!in.isDone()) {
      read(in, keys(commands, Txn.class), heads);
    }
    return new HeadHints(index, heads);
  }

  private static void read(ByteReader in, List<Bytes> keys, Map<Bytes, Head> heads) {
    for (Bytes key : keys) {
      if (in.takeByte() != 0) {
        heads.put(key, Head.read(in));
      }
    }
  }
}
