package io.quorate.region.watch;

import io.quorate.model.RegionError;
import io.quorate.model.RegionId;

/**
 * A new watch that waits for the decision of its region. It must be admitted or rejected once.
 * Thread-safe.
 */
public final class WatchRegistration {
  private final WatchConnection connection;
  private final Cursor cursor;
  private final RegionId region;
  private final long epochVersion;

  WatchRegistration(WatchConnection connection, Cursor cursor, RegionId region, long epochVersion) {
    this.connection = connection;
    this.cursor = cursor;
    this.region = region;
    this.epochVersion = epochVersion;
  }

  public RegionId region() {
    return region;
  }

  /** Returns the region's epoch version that the client knows. */
  public long epochVersion() {
    return epochVersion;
  }

  public WatchSpec spec() {
    return cursor.spec();
  }

  /**
   * Admits the watch.
   *
   * @param wantResolved requests a newer resolved revision of the region
   * @return false if the region no longer contains the range
   */
  public boolean admit(WatchHub hub, Runnable wantResolved) {
    cursor.attach(hub, wantResolved);
    boolean opened = hub.open(cursor);
    if (opened) {
      connection.entered(cursor);
    }
    return opened;
  }

  public void reject(RegionError error) {
    connection.onRejected(cursor, error);
  }
}
