package io.quorate.region.lease;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Shows lease changes that are not written yet on top of the stored records. Not thread-safe. */
public final class PendingLeases implements LeaseView {
  private final LeaseView stored;

  private final List<LeaseChange> changes = new ArrayList<>();
  private final Map<Long, LeaseChange.Owned> ownedLeases = new HashMap<>();
  private final Map<Long, Registration> registrations = new HashMap<>();
  private final Map<Long, TreeMap<Bytes, Boolean>> keys = new HashMap<>();
  private final Map<Bytes, LeaseChange.Expiry> expiries = new HashMap<>();
  private long term;
  private int ownedGrowth;

  public PendingLeases(LeaseView stored) {

    this.stored = stored;
  }

  /** Sets the term of the entry that is applied next. */
  public void enter(long entryTerm) {
    term = entryTerm;
  }

  public void add(LeaseChange change) {
    changes.add(change);
    if (change instanceof LeaseChange.Owned ownerChange) {
      ownedGrowth += (ownerChange.now() == null ? 0 : 1) - (owned(change.lease()) == null ? 0 : 1);
      ownedLeases.put(change.lease(), ownerChange);
    } else if (change instanceof LeaseChange.Registered registered) {
      registrations.put(change.lease(), registered.now());
    } else if (change instanceof LeaseChange.Expiry expiry) {
      expiries.put(expiry.key(), expiry);
    } else if (change instanceof LeaseChange.Key key) {
      keys.computeIfAbsent(change.lease(), lease -> new TreeMap<>()).put(key.key(), key.attached());
    }
  }

  /**
   * Returns by how much the changes raise the number of owned leases; negative if they lower it.
   */
  public int ownedGrowth() {
    return ownedGrowth;
  }

  /** Returns all changes in the order in which they were added. */
  public List<LeaseChange> changes() {
    return changes;
  }

  @Override
  public @Nullable LeaseRecord owned(long lease) {
    LeaseChange.Owned pending = ownedLeases.get(lease);
    return pending == null ? stored.owned(lease) : pending.now();
  }

  @Override
  public @Nullable Registration registration(long lease) {
    Registration pending = registrations.get(lease);
    return pending == null ? stored.registration(lease) : pending;
  }

  @Override
  public List<Bytes> keys(long lease, KeyRange range, int limit) {
    List<Bytes> found = new ArrayList<>();
    if (limit > 0) {
      visitKeys(lease, range, key -> found.add(key) && found.size() < limit);
    }
    return found;
  }

  @Override
  public void visitKeys(long lease, KeyRange range, Predicate<Bytes> visitor) {
    TreeMap<Bytes, Boolean> pending = keys.getOrDefault(lease, new TreeMap<>());
    Deque<Bytes> attached = new ArrayDeque<>();
    pending.forEach((key, isAttached) -> {
      if (isAttached && range.contains(key)) {
        attached.add(key);
      }
    });
    boolean[] more = {true};
    stored.visitKeys(lease, range, key -> {
      while (more[0] && !attached.isEmpty() && attached.getFirst().compareTo(key) < 0) {
        more[0] = visitor.test(attached.removeFirst());
      }
      more[0] = more[0] && (pending.containsKey(key) || visitor.test(key));
      return more[0];
    });
    while (more[0] && !attached.isEmpty()) {
      more[0] = visitor.test(attached.removeFirst());
    }
  }

  @Override
  public Optional<KeyExpiry> expiry(Bytes key) {
    LeaseChange.Expiry pending = expiries.get(key);
    return pending == null ? stored.expiry(key) : Optional.ofNullable(pending.now());
  }

  @Override
  public long term() {
    return term;
  }
}
