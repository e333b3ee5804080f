package example;

import io.quorate.client.KvClient;
import io.quorate.client.TxnOp;
import io.quorate.client.lease.Session;
import io.quorate.client.recipe.FairLock;
import io.quorate.client.recipe.Held;
import io.quorate.model.Bytes;
import java.util.concurrent.TimeUnit;

/** Lets one process at a time write a report. */
public final class Locking {
  private static final Bytes LOCK = Bytes.utf8("example/locks/report");
  private static final Bytes LAST_REPORT = Bytes.utf8("example/last-report");
  private static final int SESSION_SECONDS = 30;

  private final KvClient client;

  public Locking(KvClient client) {
    this.client = client;
  }

  /** Waits for the lock, and returns the number of the new report. */
  public long writeNextReport() {
    // The client keeps the session alive. If this process dies, the lock ends with the session.
    try (Session session = client.leases().session(SESSION_SECONDS).join();
        Held held = new FairLock(client, LOCK)
            .acquire(session)
            .orTimeout(1, TimeUnit.MINUTES)
            .join()) {
      long number = 1
          + client
              .blocking()
              .get(LAST_REPORT)
              .map(last -> Long.parseLong(last.value().toUtf8()))
              .orElse(0L);
      // A paused process may have lost its lock without knowing it. The condition refuses its
      // write.
      boolean written = client
          .blocking()
          .txn()
          .when(held.fencingCondition())
          .then(TxnOp.put(LAST_REPORT, Bytes.utf8(Long.toString(number))))
          .commit()
          .succeeded();
      if (!written) {
        throw new IllegalStateException("the lock was lost; the report was not written");
      }
      return number;
    }
  }
}
