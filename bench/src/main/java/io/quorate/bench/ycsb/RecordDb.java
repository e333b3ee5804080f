package io.quorate.bench.ycsb;

import io.quorate.concurrent.Futures;
import java.util.HashMap;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.Vector;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import site.ycsb.ByteIterator;
import site.ycsb.DB;
import site.ycsb.Status;

/** YCSB's blocking operations on {@link Records}. Used by one thread. */
abstract class RecordDb extends DB {
  abstract Records records();

  /** Receives the cause of each failed operation. */
  abstract void onFailure(Throwable cause);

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
      return Status.OK;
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
    Records records = records();
    try {
      return request.apply(records);
    } catch (RuntimeException e) {
      Throwable cause = Futures.cause(e);
      onFailure(cause);
      return cause instanceof NoSuchElementException ? Status.NOT_FOUND : Status.ERROR;
    }
  }
}
