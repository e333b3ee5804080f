package io.quorate.datamove.model;

import io.quorate.client.KeyValue;
import io.quorate.client.SortOrder;
import io.quorate.datamove.model.Request.Add;
import io.quorate.datamove.model.Request.Append;
import io.quorate.datamove.model.Request.Delete;
import io.quorate.datamove.model.Request.Found;
import io.quorate.datamove.model.Request.Put;
import io.quorate.datamove.model.Request.Read;
import io.quorate.datamove.model.Request.Response;
import io.quorate.datamove.model.Request.Step;
import io.quorate.datamove.model.Request.Update;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The model: all versions of all keys. A deletion is a version with the number 0. Not thread-safe.
 */
final class Keyspace {
  private final TreeMap<Bytes, TreeMap<Long, KeyValue>> versions = new TreeMap<>();

  /** What a request returns, and the versions that it writes. */
  record Effect(Response response, Map<Bytes, KeyValue> changes) {}

  static KeyValue deletion(Bytes key, long revision) {
    return new KeyValue(key, Bytes.EMPTY, 0, revision, 0, 0);
  }

  void add(KeyValue version) {
    versions
        .computeIfAbsent(version.key(), key -> new TreeMap<>())
        .put(version.modRevision(), version);
  }

  Optional<KeyValue> get(Bytes key, long revision) {
    return Optional.ofNullable(versions.get(key))
        .map(history -> history.floorEntry(revision))
        .map(Map.Entry::getValue)
        .filter(kv -> kv.version() > 0);
  }

  /** Returns the states that a key had at the revision or later. */
  Stream<Optional<KeyValue>> since(Bytes key, long revision) {
    Stream<Long> later =
        versions.getOrDefault(key, new TreeMap<>()).tailMap(revision).keySet().stream();
    return Stream.concat(Stream.of(revision), later).map(each -> get(key, each));
  }

  List<KeyValue> range(KeyRange range, long revision) {
    return versions.tailMap(range.start()).keySet().stream()
        .takeWhile(range::contains)
        .flatMap(key -> get(key, revision).stream())
        .toList();
  }

  /**
   * Evaluates a request on the state at {@code before}, with writes at {@code revision}. Changes
   * nothing.
   */
  Effect evaluate(Request request, long before, long revision) {
    boolean succeeded = request
        .condition()
        .map(when -> get(when.key(), before).isPresent() == when.exists())
        .orElse(true);
    Map<Bytes, KeyValue> changes = new TreeMap<>();
    List<Object> results = new ArrayList<>();
    for (Step step : succeeded ? request.success() : request.failure()) {
      results.add(evaluate(step, before, revision, changes));
    }
    return new Effect(new Response(revision, succeeded, results), changes);
  }

  private Object evaluate(Step step, long before, long revision, Map<Bytes, KeyValue> changes) {
    if (step instanceof Put put) {
      changes.put(put.key(), successor(put, before, revision));
      return get(put.key(), before).map(KeyValue::modRevision).orElse(0L);
    }
    if (step instanceof Update update) {
      Put put = get(update.key(), before)
          .map(old -> new Put(update.key(), update.value(), old.lease(), old.ttlMillis()))
          .orElse(new Put(update.key(), update.value(), 0, update.ttlMillis()));
      return evaluate(put, before, revision, changes);
    }
    if (step instanceof Add add) {
      long sum = add.delta()
          + get(add.key(), before)
              .map(kv -> Long.parseLong(kv.value().toUtf8()))
              .orElse(0L);
      changes.put(
          add.key(),
          successor(new Put(add.key(), Bytes.utf8(Long.toString(sum)), 0, 0), before, revision));
      return sum;
    }
    if (step instanceof Append append) {
      Bytes key = append.prefix().concat(Bytes.utf8(String.format(Locale.ROOT, "%019d", revision)));
      changes.put(key, successor(new Put(key, append.value(), 0, 0), before, revision));
      return key;
    }
    if (step instanceof Delete delete) {
      List<KeyValue> live = range(delete.range(), before);
      live.forEach(kv -> changes.put(kv.key(), deletion(kv.key(), revision)));
      return (long) live.size();
    }
    Read read = (Read) step;
    TreeMap<Bytes, KeyValue> seen = new TreeMap<>();
    range(read.range(), before).forEach(kv -> seen.put(kv.key(), kv));
    seen.putAll(changes);
    List<KeyValue> all = (read.order() == SortOrder.ASCENDING ? seen : seen.descendingMap())
        .values().stream()
            .filter(kv -> kv.version() > 0 && read.range().contains(kv.key()))
            .toList();
    return new Found(
        all.stream()
            .limit(read.limit() == 0 ? all.size() : read.limit())
            .map(Keyspace::withoutTtl)
            .toList(),
        all.size());
  }

  private KeyValue successor(Put put, long before, long revision) {
    Optional<KeyValue> old = get(put.key(), before);
    return new KeyValue(
        put.key(),
        put.value(),
        old.map(KeyValue::createRevision).orElse(revision),
        revision,
        old.map(KeyValue::version).orElse(0L) + 1,
        put.lease(),
        put.ttlMillis());
  }

  /** etcd's API does not show a time to live. */
  static KeyValue withoutTtl(KeyValue kv) {
    return new KeyValue(
        kv.key(), kv.value(), kv.createRevision(), kv.modRevision(), kv.version(), kv.lease());
  }
}
