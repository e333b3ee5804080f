package io.quorate.datamove.model;

import io.quorate.datamove.model.Request.Response;
import io.quorate.datamove.model.Request.Step;
import io.quorate.model.Bytes;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** What the clients of one run have sent and received. Thread-safe. */
final class History {
  /** @param minRevision greatest revision that was acknowledged before the request began */
  record Done(String client, Request request, long minRevision, Response response) {}

  /** Compares something that a client saw with the complete model. */
  record Observation(String what, Consumer<Keyspace> check) {}

  final Queue<Done> done = new ConcurrentLinkedQueue<>();

  /** Requests that may or may not have been applied. */
  final Queue<Request> unknown = new ConcurrentLinkedQueue<>();

  final Queue<Observation> observations = new ConcurrentLinkedQueue<>();

  /** Keys that imports may have written, at any revision. */
  final Map<Bytes, Bytes> imported = new ConcurrentHashMap<>();

  /** Leases that are short, or whose revocation was sent. */
  final Set<Long> endingLeases = ConcurrentHashMap.newKeySet();

  /** Disturbances and other notable steps, for the report of a failure. */
  final Queue<String> events = new ConcurrentLinkedQueue<>();

  private final AtomicLong minRevision = new AtomicLong(1);
  private final Map<Bytes, Long> lastWrites = new ConcurrentHashMap<>();

  /** Returns the greatest acknowledged revision. */
  long minRevision() {
    return minRevision.get();
  }

  /**
   * Returns the revision of the last acknowledged write of a key. A write of another region may
   * have an earlier one and still be in progress.
   */
  long minRevision(Bytes key) {
    return lastWrites.getOrDefault(key, 0L);
  }

  void add(Done request) {
    done.add(request);
    long revision = request.response().revision();
    for (Step step : request.response().succeeded()
        ? request.request().success()
        : request.request().failure()) {
      IntStream.range(0, Requests.KEYS)
          .mapToObj(Requests::key)
          .filter(key -> Request.writes(step, key))
          .forEach(key -> lastWrites.merge(key, revision, Math::max));
    }
    acknowledged(revision);
  }

  void acknowledged(long revision) {
    minRevision.accumulateAndGet(revision, Math::max);
  }

  void observe(String what, Consumer<Keyspace> check) {
    observations.add(new Observation(what, check));
  }

  void log(String what) {
    events.add("revision " + minRevision() + ": " + what);
  }
}
