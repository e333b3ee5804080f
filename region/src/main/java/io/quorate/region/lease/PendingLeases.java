package io.quorate.region.lease;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** Shows lease changes that are not written yet on top of the stored records. Not thread-safe. */
public final class PendingLeases implements LeaseView {
  private final LeaseView stored;
  private final BiPredicate<Long, Bytes> detached;
  private final List<LeaseChange> changes = new ArrayList<>();
  private final Map<Long, LeaseChange.Home> ownedLeases = new HashMap<>();
  private final Map<Long, Registration> registrations = new HashMap<>();
  private final Map<Long, TreeMap<Bytes, Boolean>> keys = new HashMap<>();
  private final Map<Bytes, LeaseChange.Expiry> expiries = new HashMap<>();
  private long term;

  public PendingLeases(LeaseView stored) {
    this(stored, (lease, key) -> false);
  }

  /** @param detached returns whether a key has left a lease without a change that was added here */
  public PendingLeases(LeaseView stored, BiPredicate<Long, Bytes> detached) {
    this.detached = detached;
    this.stored = stored;
  }

  /** Sets the term of the entry that is applied next. */
  public void enter(long entryTerm) {
    term = entryTerm;
  }

  public void add(LeaseChange change) {
    changes.add(change);
    if (change instanceof LeaseChange.Home ownerChange) {
      ownedLeases.put(change.lease(), ownerChange);
    } else if (change instanceof LeaseChange.Registered registered) {
      registrations.put(change.lease(), registered.now());
    } else if (change instanceof LeaseChange.Expiry expiry) {
      expiries.put(expiry.key(), expiry);
    } else if (change instanceof LeaseChange.Key key) {
      keys.computeIfAbsent(change.lease(), lease -> new TreeMap<>()).put(key.key(), key.attached());
    }
  }

  /** Returns all changes in the order in which they were added. */
  public List<LeaseChange> changes() {
    return changes;
  }

  @Override
  public @Nullable LeaseRecord home(long lease) {
    LeaseChange.Home pending = ownedLeases.get(lease);
    return pending == null ? stored.home(lease) : pending.now();
  }

  @Override
  public @Nullable Registration registration(long lease) {
    Registration pending = registrations.get(lease);
    return pending == null ? stored.registration(lease) : pending;
  }

  @Override
  public List<Bytes> keys(long lease, KeyRange range, int limit) {
    List<Bytes> found = new ArrayList<>();
    KeyRange rest = range;
    while (true) {
      List<Bytes> page = indexed(lease, rest, limit);
      page.stream()
          .filter(key -> !detached.test(lease, key))
          .limit(limit - found.size())
          .forEach(found::add);
      if (found.size() == limit || page.size() < limit) {
        return found;
      }
      rest = KeyRange.of(page.get(limit - 1).next(), range.end());
    }
  }

  private List<Bytes> indexed(long lease, KeyRange range, int limit) {
    TreeMap<Bytes, Boolean> pending = keys.get(lease);
    if (pending == null) {
      return stored.keys(lease, range, limit);
    }
    // At most this many of the stored keys are detached by pending changes.
    int enough = (int) Math.min(Integer.MAX_VALUE, (long) limit + pending.size());
    TreeSet<Bytes> all = new TreeSet<>(stored.keys(lease, range, enough));
    pending.forEach((key, attached) -> {
      if (range.contains(key)) {
        boolean unused = attached ? all.add(key) : all.remove(key);
      }
    });
    return all.stream().limit(limit).toList();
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
