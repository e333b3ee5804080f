package io.quorate.bench.ycsb;

import io.quorate.concurrent.Futures;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Properties;
import java.util.Set;
import java.util.Vector;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import site.ycsb.ByteIterator;
import site.ycsb.DB;
import site.ycsb.DBException;
import site.ycsb.Status;

/**
 * A YCSB binding that keeps {@link Records} in a store. YCSB creates one instance per thread and
 * then calls it only from that thread. All instances share one client, like the threads of an
 * application.
 */
abstract class RecordBinding extends DB {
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
  public Status read(
      String table, String key, @Nullable Set<String> fields, Map<String, ByteIterator> result) {
    return send(to -> {
      RecordCodec.copy(to.read(table, key).join(), fields, result);
      return Status.OK;
    });
  }

  // YCSB's interface requires the legacy collections.
  @SuppressWarnings({"JdkObsolete", "NonApiType"})
  @Override
  public Status scan(
      String table,
      String startKey,
      int count,
      @Nullable Set<String> fields,
      Vector<HashMap<String, ByteIterator>> result) {
    return send(to -> {
      for (byte[] value : to.scan(table, startKey, count).join()) {
        HashMap<String, ByteIterator> record = new HashMap<>();
        RecordCodec.copy(value, fields, record);
        result.add(record);
      }
      // A scan begins at a record, so an empty result means that the load is missing.
      return result.isEmpty() ? notFound() : Status.OK;
    });
  }

  @Override
  public Status update(String table, String key, Map<String, ByteIterator> values) {
    return send(to -> {
      to.update(table, key, RecordCodec.drain(values)).join();
      return Status.OK;
    });
  }

  @Override
  public Status insert(String table, String key, Map<String, ByteIterator> values) {
    return send(to -> {
      to.insert(table, key, RecordCodec.drain(values)).join();
      return Status.OK;
    });
  }

  @Override
  public Status delete(String table, String key) {
    return send(to -> to.delete(table, key).join() ? Status.OK : Status.NOT_FOUND);
  }

  private Status send(Function<Records, Status> request) {
    if (records == null) {
      throw new IllegalStateException("YCSB called the binding before init");
    }
    try {
      return request.apply(records);
    } catch (RuntimeException e) {
      Throwable cause = Futures.cause(e);
      if (cause instanceof NoSuchElementException) {
        return notFound();
      }
      LOG.warn("request failed: {}", cause.toString());
      return Status.ERROR;
    }
  }

  private static Status notFound() {
    if (!MISSED_A_RECORD.getAndSet(true)) {
      LOG.warn(Records.MISSING);
    }
    return Status.NOT_FOUND;
  }
}
