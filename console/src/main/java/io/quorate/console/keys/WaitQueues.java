package io.quorate.console.keys;

import io.quorate.client.KeyValue;
import io.quorate.model.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds locks and elections among the keys of leases. Stateless.
 *
 * <p>Both are queues: each candidate puts a key {@code NAME/LEASE} under its lease, and the one
 * created first holds the lock or leads. The lease id is in hexadecimal. Quorate's clients add
 * {@code -RANDOM}, etcd's do not.
 */
public final class WaitQueues {
  private static final String SEPARATOR = "/";

  private WaitQueues() {}

  /**
   * A lock or an election.
   *
   * @param name that clients use
   * @param candidates the first one holds it
   */
  public record WaitQueue(Bytes name, List<KeyValue> candidates) {
    public WaitQueue {
      candidates = List.copyOf(candidates);
    }

    public KeyValue holder() {
      return candidates.get(0);
    }
  }

  /** Returns the queues that the keys form, by name; other keys are ignored. */
  public static List<WaitQueue> of(List<KeyValue> keys) {
    Map<Bytes, List<KeyValue>> queues = new TreeMap<>();
    for (KeyValue kv : keys) {
      name(kv.key(), kv.lease())
          .ifPresent(
              name -> queues.computeIfAbsent(name, any -> new ArrayList<>()).add(kv));
    }
    List<WaitQueue> all = new ArrayList<>();
    queues.forEach((name, candidates) -> {
      candidates.sort(Comparator.comparingLong(KeyValue::createRevision));
      all.add(new WaitQueue(name, candidates));
    });
    return all;
  }

  /** Returns the name of the queue that a key belongs to; empty if it belongs to none. */
  public static Optional<Bytes> name(Bytes key, long lease) {
    String text = key.toUtf8();
    int at = text.lastIndexOf(SEPARATOR);
    if (at <= 0 || lease == 0) {
      return Optional.empty();
    }
    String candidate = text.substring(at + 1).toLowerCase(Locale.ROOT);
    int dash = candidate.indexOf('-');
    String id = dash < 0 ? candidate : candidate.substring(0, dash);
    // The lowest two bits tell the waiters of a read-write lock from others.
    boolean own = dash < 0
        ? id.equals(Long.toHexString(lease))
            || id.equals(String.format(Locale.ROOT, "%016x", lease))
        : id.matches("[0-9a-f]{1,16}") && (Long.parseUnsignedLong(id, 16) ^ lease) >>> 2 == 0;
    return own ? Optional.of(Bytes.utf8(text.substring(0, at))) : Optional.empty();
  }
}
