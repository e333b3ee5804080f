package io.quorate.peers;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.Vector;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import site.ycsb.ByteArrayByteIterator;
import site.ycsb.ByteIterator;
import site.ycsb.DB;
import site.ycsb.DBException;
import site.ycsb.Status;

/**
 * YCSB binding of a peer. A record is one key with the value of its single field. All threads share one client, like the
 * threads of an application.
 */
abstract class PeerYcsb extends DB {
  private static final String FIELD = "field0";
  private static final Object SHARED = new Object();
  private static KeyValueClient shared;
  private static int users;

  private KeyValueClient client;

  /** Connects to the servers that the YCSB properties name. {@code quorate bench ycsb --async} calls it, too. */
  public abstract KeyValueClient connect() throws DBException;

  @Override
  public void init() throws DBException {
    synchronized (SHARED) {
      if (shared == null) {
        shared = connect();
      }
      client = shared;
      users++;
    }
  }

  @Override
  public void cleanup() {
    synchronized (SHARED) {
      users--;
      if (users == 0) {
        shared.close();
        shared = null;
      }
    }
  }

  @Override
  public Status read(
      String table, String key, Set<String> fields, Map<String, ByteIterator> result) {
    byte[] value = await(client.get(key.getBytes(StandardCharsets.UTF_8)));
    if (value == null) {
      return Status.NOT_FOUND;
    }
    result.put(FIELD, new ByteArrayByteIterator(value));
    return Status.OK;
  }

  @Override
  public Status scan(
      String table,
      String startKey,
      int count,
      Set<String> fields,
      Vector<HashMap<String, ByteIterator>> result) {
    for (byte[] value : await(client.scan(startKey.getBytes(StandardCharsets.UTF_8), count))) {
      HashMap<String, ByteIterator> record = new HashMap<>();
      record.put(FIELD, new ByteArrayByteIterator(value));
      result.add(record);
    }
    return Status.OK;
  }

  @Override
  public Status update(String table, String key, Map<String, ByteIterator> values) {
    return insert(table, key, values);
  }

  @Override
  public Status insert(String table, String key, Map<String, ByteIterator> values) {
    await(client.put(key.getBytes(StandardCharsets.UTF_8), values.get(FIELD).toArray()));
    return Status.OK;
  }

  @Override
  public Status delete(String table, String key) {
    return Status.NOT_IMPLEMENTED;
  }

  private static <T> T await(CompletableFuture<T> result) {
    try {
      return result.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("the operation failed", e.getCause());
    } catch (InterruptedException e) {
      throw new IllegalStateException("interrupted", e);
    }
  }
}
