package io.quorate.soak.member;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.soak.load.RepeatedSteps;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Writes new keys to each region through all servers in turn, as a client of etcd does. Each region
 * has a thread. Owned by one thread.
 */
final class MemberLoad {
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final Duration PUT_TIMEOUT = Duration.ofSeconds(1);

  private final EtcdEndpoints endpoints;
  private final Supplier<List<Integer>> addresses;
  private final RepeatedSteps threads = new RepeatedSteps();
  private final List<Writer> writers = new ArrayList<>();

  /** Confined to its thread until that has stopped. */
  private final class Writer {
    private final String prefix;
    private final Set<ByteString> acknowledged = new HashSet<>();
    private long lastNanos = System.nanoTime();
    private long longestNanos;
    private long revision;
    private final List<String> violations = new ArrayList<>();

    Writer(String prefix) {
      this.prefix = prefix;
    }

    void put(int iteration) {
      ByteString key = ByteString.copyFromUtf8(prefix + iteration);
      List<Integer> all = addresses.get();
      long next;
      try {
        next = endpoints
            .kv(all.get(iteration % all.size()), PUT_TIMEOUT)
            .put(PutRequest.newBuilder().setKey(key).setValue(key).build())
            .getHeader()
            .getRevision();
      } catch (StatusRuntimeException unknownOutcome) {
        return;
      }
      if (next <= revision && violations.isEmpty()) {
        violations.add("a put has revision " + next + " after " + revision);
      }
      revision = next;
      acknowledged.add(key);
      endPause();
    }

    void endPause() {
      long now = System.nanoTime();
      longestNanos = Math.max(longestNanos, now - lastNanos);
      lastNanos = now;
    }
  }

  /**
   * Starts the threads.
   *
   * @param prefixes one in each region, not used before
   * @param addresses returns those of the members
   */
  MemberLoad(EtcdEndpoints endpoints, List<String> prefixes, Supplier<List<Integer>> addresses) {
    this.endpoints = endpoints;
    this.addresses = addresses;
    for (String prefix : prefixes) {
      Writer writer = new Writer(prefix);
      writers.add(writer);
      threads.start("soak-writer-" + writers.size(), PAUSE, writer::put);
    }
  }

  /** Stops the load, and returns the longest time without an acknowledged put in any region. */
  Duration stop() {
    threads.stop();
    writers.forEach(Writer::endPause);
    return Duration.ofNanos(
        writers.stream().mapToLong(writer -> writer.longestNanos).max().orElse(0));
  }

  long acknowledged() {
    return writers.stream().mapToLong(writer -> writer.acknowledged.size()).sum();
  }

  /**
   * Reads the keys of a stopped load, and describes the acknowledged ones that are missing,
   * revisions that went back, and the failures of its threads.
   */
  List<String> violations(Duration timeout) {
    List<String> violations = new ArrayList<>(threads.failures());
    for (Writer writer : writers) {
      violations.addAll(writer.violations);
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
