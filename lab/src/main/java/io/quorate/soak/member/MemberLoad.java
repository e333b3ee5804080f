package io.quorate.soak.member;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.PutResponse;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.soak.load.RepeatedSteps;
import io.quorate.soak.time.Waits;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Writes new keys to each region through all servers in turn, as a client of etcd does. A put waits
 * only for the last one to the same region and server: a server that hangs must not look like a
 * pause of the region, and a slow cluster must not be overloaded. Thread-safe.
 */
final class MemberLoad {
  private static final Duration INTERVAL = Duration.ofMillis(50);

  /** The next put waits this long for the last one. */
  private static final Duration OVERTAKE_AFTER = Duration.ofSeconds(1);

  /** The default of etcdctl. */
  private static final Duration PUT_TIMEOUT = Duration.ofSeconds(5);

  /**
   * A time in which a region acknowledged no put.
   *
   * @param end by the clock of the servers' logs
   */
  record Pause(Duration length, Instant end, Disturbance cause) {}

  private final EtcdEndpoints endpoints;
  private final Supplier<List<Integer>> addresses;
  private final Supplier<Disturbance> disturbance;
  private final RepeatedSteps threads = new RepeatedSteps();
  private final List<Writer> writers;

  // These and the fields of the writers are guarded by this load.
  private final Map<Disturbance.Kind, Pause> longest = new EnumMap<>(Disturbance.Kind.class);
  private Optional<String> wrongRevision = Optional.empty();
  private String firstFailure = "";
  private long failed;
  private int inProgress;

  private final class Writer {
    private final String prefix;
    private final Set<ByteString> acknowledged = new HashSet<>();
    private long lastNanos = System.nanoTime();
    private long revision;

    /** The last put to each address, while it is in progress. */
    private final Map<Integer, Put> pending = new HashMap<>();

    /** The worst since the last acknowledgement. */
    private Disturbance cause = disturbance.get();

    Writer(String prefix) {
      this.prefix = prefix;
    }
  }

  /** @param after the highest revision that was acknowledged before the put was sent */
  private record Put(Writer writer, int address, ByteString key, long after, long sentNanos) {}

  /**
   * @param prefixes one in each region, not used before
   * @param addresses returns those of the servers that receive puts
   */
  MemberLoad(
      EtcdEndpoints endpoints,
      List<String> prefixes,
      Supplier<List<Integer>> addresses,
      Supplier<Disturbance> disturbance) {
    this.endpoints = endpoints;
    this.addresses = addresses;
    this.disturbance = disturbance;
    this.writers = prefixes.stream().map(Writer::new).toList();
  }

  /** Begins when each server has served each region: the first calls of a JVM take seconds. */
  void start(Duration timeout) {
    for (int address : addresses.get()) {
      for (Writer writer : writers) {
        PutRequest first = PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(writer.prefix))
            .build();
        EtcdEndpoints.retry(() -> endpoints.kv(address, PUT_TIMEOUT).put(first), timeout);
      }
    }
    writers.forEach(writer -> writer.lastNanos = System.nanoTime());
    threads.start("soak-writer", INTERVAL, iteration -> {
      List<Integer> all = addresses.get();
      int address = all.get(iteration % all.size());
      writers.forEach(writer -> begin(writer, address, iteration).ifPresent(this::send));
    });
  }

  private synchronized Optional<Put> begin(Writer writer, int address, int iteration) {
    Disturbance now = disturbance.get();
    if (now.kind().compareTo(writer.cause.kind()) >= 0) {
      writer.cause = now;
    }
    Put last = writer.pending.get(address);
    if (last != null && System.nanoTime() - last.sentNanos() < OVERTAKE_AFTER.toNanos()) {
      return Optional.empty();
    }
    ByteString key = ByteString.copyFromUtf8(writer.prefix + iteration);
    Put put = new Put(writer, address, key, writer.revision, System.nanoTime());
    writer.pending.put(address, put);
    inProgress++;
    return Optional.of(put);
  }

  private void send(Put put) {
    PutRequest request =
        PutRequest.newBuilder().setKey(put.key()).setValue(put.key()).build();
    endpoints.asyncKv(put.address(), PUT_TIMEOUT).put(request, new StreamObserver<>() {
      @Override
      public void onNext(PutResponse response) {
        onAcknowledged(put, response.getHeader().getRevision());
      }

      @Override
      public void onError(Throwable unknownOutcome) {
        onEnd(
            put,
            Optional.of("at " + Instant.now() + " through address " + put.address() + ": "
                + unknownOutcome.getMessage()));
      }

      @Override
      public void onCompleted() {
        onEnd(put, Optional.empty());
      }
    });
  }

  private synchronized void onAcknowledged(Put put, long revision) {
    if (revision <= put.after() && wrongRevision.isEmpty()) {
      wrongRevision = Optional.of("a put has revision " + revision + " after " + put.after());
    }
    put.writer().revision = Math.max(put.writer().revision, revision);
    put.writer().acknowledged.add(put.key());
    endPause(put.writer());
  }

  private synchronized void onEnd(Put put, Optional<String> failure) {
    put.writer().pending.remove(put.address(), put);
    inProgress--;
    if (failure.isPresent() && failed++ == 0) {
      firstFailure = failure.get();
    }
  }

  private synchronized void endPause(Writer writer) {
    long now = System.nanoTime();
    longest.merge(
        writer.cause.kind(),
        new Pause(Duration.ofNanos(now - writer.lastNanos), Instant.now(), writer.cause),
        (one, other) -> one.length().compareTo(other.length()) >= 0 ? one : other);
    writer.lastNanos = now;
    writer.cause = disturbance.get();
  }

  /** Stops the load, and waits for the puts in progress. */
  void stop() {
    threads.stop();
    writers.forEach(this::endPause);
    if (!Waits.until(this::isIdle, PUT_TIMEOUT.multipliedBy(12))) {
      throw new IllegalStateException("puts have outlived their timeout");
    }
  }

  private synchronized boolean isIdle() {
    return inProgress == 0;
  }

  /** Returns the longest pause of any region for each kind of disturbance. */
  synchronized List<Pause> longestPauses() {
    return List.copyOf(longest.values());
  }

  synchronized long acknowledged() {
    return writers.stream().mapToLong(writer -> writer.acknowledged.size()).sum();
  }

  synchronized long failed() {
    return failed;
  }

  synchronized String firstFailure() {
    return firstFailure;
  }

  /**
   * Reads the keys of a stopped load, and describes the acknowledged ones that are missing,
   * revisions that went back, and the failures of its thread.
   */
  synchronized List<String> violations(Duration timeout) {
    List<String> violations = new ArrayList<>(threads.failures());
    wrongRevision.ifPresent(violations::add);
    for (Writer writer : writers) {
      RangeRequest range = RangeRequest.newBuilder()
          .setKey(ByteString.copyFromUtf8(writer.prefix))
          .setRangeEnd(ByteString.copyFromUtf8(writer.prefix + "~"))
          .build();
      Set<ByteString> lost = new HashSet<>(writer.acknowledged);
      EtcdEndpoints.retry(() -> endpoints.kv(addresses.get().get(0), timeout).range(range), timeout)
          .getKvsList()
          .stream()
          .filter(stored -> stored.getValue().equals(stored.getKey()))
          .forEach(stored -> lost.remove(stored.getKey()));
      if (!lost.isEmpty()) {
        violations.add(lost.size() + " acknowledged puts are lost, such as "
            + lost.iterator().next().toStringUtf8());
      }
    }
    return violations;
  }
}
