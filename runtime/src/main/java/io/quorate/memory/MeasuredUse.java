package io.quorate.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;

/**
 * Charges state that cannot be refused, since the log has it already, to the accounts of its
 * namespaces. Thread-safe.
 */
public final class MeasuredUse {
  private record Charge(MemoryPool account, long bytes) {}

  private final IntFunction<MemoryPool> accounts;

  @GuardedBy("this")
  private Map<Integer, Charge> charges = Map.of();

  /** @param accounts returns the account of a namespace */
  public MeasuredUse(IntFunction<MemoryPool> accounts) {
    this.accounts = accounts;
  }

  /** Replaces the previous measurement. */
  public synchronized void set(Map<Integer, Long> bytesByNamespace) {
    Map<Integer, Charge> before = new HashMap<>(charges);
    Map<Integer, Charge> after = new HashMap<>();
    bytesByNamespace.forEach((namespace, bytes) -> {
      // Only the difference, so that other reservations never see the memory as free or as taken
      // twice.
      Charge old = before.remove(namespace);
      MemoryPool account = old == null ? accounts.apply(namespace) : old.account();
      long more = old == null ? bytes : bytes - old.bytes();
      if (more > 0) {
        account.add(more);
      } else {
        account.release(-more);
      }
      after.put(namespace, new Charge(account, bytes));
    });
    before.values().forEach(gone -> gone.account().release(gone.bytes()));
    charges = after;
  }
}
