package io.quorate.spring;

import io.quorate.client.KvClient;
import io.quorate.client.QuorateClient;
import io.quorate.client.recipe.FairLock;
import io.quorate.model.Bytes;
import java.util.LinkedHashMap;
import java.util.Map;
import org.springframework.integration.support.locks.LockRegistry;

/** Locks that one thread in all processes of the cluster's users can own. Thread-safe. */
public final class QuorateLockRegistry implements LockRegistry<QuorateLock> {
  /** Above this number, unused locks are removed from the map. */
  private static final int LOCKS_KEPT = 10_000;

  private final KvClient client;
  private final SharedSession session;
  private final String prefix;
  private final Map<String, QuorateLock> locks =
      new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);

  /** Same as {@link #QuorateLockRegistry(KvClient, SharedSession, String)}. */
  public QuorateLockRegistry(QuorateClient client, SharedSession session, String prefix) {
    this((KvClient) client, session, prefix);
  }

  /**
   * Locks nothing yet.
   *
   * @param prefix of the keys of all locks
   */
  public QuorateLockRegistry(KvClient client, SharedSession session, String prefix) {
    this.client = client;
    this.session = session;
    this.prefix = prefix;
  }

  /** The lock of that name: threads that ask for an equal key get the same one. */
  @Override
  public QuorateLock obtain(Object lockKey) {
    String name = lockKey.toString();
    synchronized (locks) {
      QuorateLock lock = locks.computeIfAbsent(
          name,
          any -> new QuorateLock(
              new FairLock(client, Bytes.utf8(prefix + name)),
              session,
              client.base().config()));
      if (locks.size() > LOCKS_KEPT) {
        locks.values().removeIf(each -> each != lock && each.isUnused());
      }
      return lock;
    }
  }
}
