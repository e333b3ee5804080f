package io.quorate.datamove.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.KeyValue;
import io.quorate.datamove.model.Keyspace.Effect;
import io.quorate.model.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares a history with the model. The watched changes give the order. Each revision must be
 * exactly the effect of one request on the model's state before it, so the changes are verified
 * too. Used once.
 */
final class HistoryCheck {
  private final History history;
  private final Keyspace model = new Keyspace();
  private final NavigableMap<Long, Map<Bytes, KeyValue>> changes;
  private final NavigableMap<Long, Map<Bytes, KeyValue>> unexplained;
  private final Coverage coverage;

  HistoryCheck(
      History history,
      List<KeyValue> initial,
      NavigableMap<Long, Map<Bytes, KeyValue>> changes,
      Coverage coverage) {
    this.history = history;
    this.changes = changes;
    this.unexplained = new TreeMap<>(changes);
    this.coverage = coverage;
    initial.forEach(model::add);
    changes.values().forEach(versions -> versions.values().forEach(model::add));
  }

  void run() {
    history.done.forEach(this::checkResponse);
    List<Request> unknown = new ArrayList<>(history.unknown);
    Map<Long, Long> leaseEnds = new HashMap<>();
    unexplained.forEach((revision, versions) -> explain(revision, versions, unknown, leaseEnds));
    // An update keeps the lease of a key that still exists, and cannot create one under it.
    Set<Bytes> updates = updatedValues();
    changes.forEach((revision, versions) -> versions.values().stream()
        .filter(kv -> !updates.contains(kv.value()))
        .forEach(kv -> assertThat(revision)
            .as("%s is put under a lease that has already lost keys", kv)
            .isLessThan(leaseEnds.getOrDefault(kv.lease(), Long.MAX_VALUE))));
    for (History.Observation seen : history.observations) {
      try {
        seen.check().accept(model);
      } catch (AssertionError e) {
        throw new AssertionError(seen.what() + ": " + e.getMessage(), e);
      }
    }
  }

  private Set<Bytes> updatedValues() {
    return Stream.concat(history.done.stream().map(History.Done::request), history.unknown.stream())
        .flatMap(request -> Stream.concat(request.success().stream(), request.failure().stream()))
        .flatMap(step ->
            step instanceof Request.Update update ? Stream.of(update.value()) : Stream.empty())
        .collect(Collectors.toSet());
  }

  private void checkResponse(History.Done done) {
    long revision = done.response().revision();
    assertThat(revision).as("revision of %s", done).isGreaterThanOrEqualTo(done.minRevision());
    Effect write = model.evaluate(done.request(), revision - 1, revision);
    if (revision > done.minRevision()
        && write.response().equals(done.response())
        && unexplained.remove(revision, write.changes())) {
      return;
    }
    Effect read = model.evaluate(done.request(), revision, revision);
    if (!read.changes().isEmpty() || !read.response().equals(done.response())) {
      throw new AssertionError(
          done + "\n differs from the model's " + (read.changes().isEmpty() ? read : write)
              + "\n changes at this revision: " + changes.get(revision));
    }
  }

  /** Finds the cause of a revision that no client has received. */
  private void explain(
      long revision,
      Map<Bytes, KeyValue> versions,
      List<Request> unknown,
      Map<Long, Long> leaseEnds) {
    List<KeyValue> deleted = versions.values().stream()
        .filter(kv -> kv.version() == 0)
        .flatMap(kv -> model.get(kv.key(), revision - 1).stream())
        .toList();
    boolean onlyDeletes = deleted.size() == versions.size();
    boolean expiry = onlyDeletes && deleted.stream().allMatch(kv -> kv.ttlMillis() > 0);
    boolean leaseEnd = onlyDeletes
        && deleted.stream()
            .allMatch(kv ->
                kv.lease() == deleted.get(0).lease() && history.endingLeases.contains(kv.lease()));
    List<Request> causes = unknown.stream()
        .filter(
            request -> model.evaluate(request, revision - 1, revision).changes().equals(versions))
        .toList();
    if (expiry) {
      coverage.reached(Coverage.Path.EXPIRY);
    } else if (!causes.isEmpty()) {
      // Deletions can look alike. A request is used up only if nothing else explains the revision.
      if (causes.size() == 1 && !leaseEnd) {
        unknown.remove(causes.get(0));
      }
      coverage.reached(Coverage.Path.APPLIED_WITHOUT_RESPONSE);
    } else if (leaseEnd) {
      leaseEnds.putIfAbsent(deleted.get(0).lease(), revision);
      coverage.reached(Coverage.Path.LEASE_END);
    } else {
      assertThat(versions.values())
          .as("changes at revision %d, which no request explains", revision)
          .allMatch(kv -> kv.version() == 1 && kv.value().equals(history.imported.get(kv.key())));
    }
  }
}
