package io.quorate.bench.ycsb;

import java.io.IOException;
import java.util.NoSuchElementException;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import site.ycsb.DBException;

/**
 * A YCSB binding that keeps {@link Records} in a store. YCSB creates one instance per thread and
 * then calls it only from that thread. All instances share one client, like the threads of an
 * application.
 */
abstract class RecordBinding extends RecordDb {
  private static final Logger LOG = LoggerFactory.getLogger(RecordBinding.class);
  private static final Object SHARED = new Object();
  private static final AtomicBoolean MISSED_A_RECORD = new AtomicBoolean();
  private static @Nullable AsyncStore shared;
  private static @Nullable Records sharedRecords;
  private static int users;

  private @Nullable Records records;
  private @Nullable DBException failure;

  /** Opens the client of all threads. */
  abstract AsyncStore open(Properties properties) throws IOException, ReflectiveOperationException;

  /** Connects already here: YCSB starts its clock after this call, and before {@link #init}. */
  @Override
  public void setProperties(Properties properties) {
    super.setProperties(properties);
    try {
      connect();
    } catch (DBException e) {
      failure = e;
    }
  }

  @Override
  public void init() throws DBException {
    if (failure != null) {
      throw failure;
    }
    connect();
  }

  private void connect() throws DBException {
    if (records != null) {
      return;
    }
    synchronized (SHARED) {
      try {
        if (shared == null) {
          shared = open(getProperties());
          sharedRecords = new Records(shared, getProperties());
          sharedRecords.connect(getProperties());
        }
      } catch (IOException | ReflectiveOperationException | RuntimeException e) {
        throw new DBException("cannot connect: " + e.getMessage(), e);
      }
      records = sharedRecords;
      users++;
    }
  }

  @Override
  public void cleanup() {
    if (records == null) {
      return;
    }
    records = null;
    synchronized (SHARED) {
      users--;
      if (users == 0 && shared != null) {
        shared.close();
        shared = null;
        sharedRecords = null;
      }
    }
  }

  @Override
  Records records() {
    if (records == null) {
      throw new IllegalStateException("YCSB called the binding before init");
    }
    return records;
  }

  @Override
  void onFailure(Throwable cause) {
    if (!(cause instanceof NoSuchElementException)) {
      LOG.error("request failed: {}", cause.toString());
    } else if (!MISSED_A_RECORD.getAndSet(true)) {
      LOG.error(Records.MISSING);
    }
  }
}
