package io.quorate.store.placement;

import io.quorate.client.placement.BarrierConflicts;
import io.quorate.client.placement.HistoryClient;
import io.quorate.client.placement.OracleClient;
import io.quorate.client.placement.PlacementClient;
import io.quorate.concurrent.Futures;
import io.quorate.namespace.InboundCopies;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.NamespaceInfo;
import io.quorate.proto.ShowHistoryResponse;
import io.quorate.raft.mailbox.BatchEnd;
import io.quorate.raft.mailbox.LocalRunQueue;
import io.quorate.region.oracle.Oracle;
import io.quorate.region.oracle.OracleException;
import io.quorate.region.oracle.OracleMemory;
import io.quorate.region.oracle.OracleState;
import io.quorate.region.oracle.RevisionAges;
import io.quorate.region.oracle.RevisionBatch;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Gives the store's regions access to PD's revision oracle. All their requests share one stream,
 * and outdated responses are rejected.
 *
 * <p>Owner: {@code StoreNode}. Thread-safe. Futures complete on the placement client's loop.
 */
public final class PlacementOracle implements Oracle {
  private final OracleClient client;
  private final HistoryClient history;
  private final OracleMemory memory;
  private final LocalMember member;

  /** @param highestRevision highest revision in the store's own data */
  public PlacementOracle(PlacementClient placement, long highestRevision, LocalMember member) {
    this.member = member;
    this.client = placement.oracle();
    this.history = placement.history();
    this.memory = new OracleMemory(highestRevision);
    client.observe(highestRevision);
    client.followNamespaces();
    client.witnessWith(member.witness());
    client.batchWith(BatchEnd::run, LocalRunQueue::handle);
  }

  @Override
  public CompletableFuture<RevisionBatch> next(int count) {
    return next(count, List.of());
  }

  @Override
  public CompletableFuture<RevisionBatch> next(int count, List<String> traces) {
    long seen = memory.newest().revision();
    CompletableFuture<RevisionBatch> result = new CompletableFuture<>();
    Futures.onComplete(client.next(count, traces), (block, failure) -> {
      if (block == null) {
        result.completeExceptionally(new OracleException(message(failure)));
        return;
      }
      RevisionBatch revisionBatch =
          new RevisionBatch(block.first(), block.last(), state(block.state()));
      settle(result, revisionBatch, memory.acceptNext(revisionBatch, seen));
    });
    return result;
  }

  @Override
  public CompletableFuture<OracleState> current() {
    return current(List.of());
  }

  @Override
  public CompletableFuture<OracleState> current(List<String> traces) {
    long seen = memory.newest().revision();
    CompletableFuture<OracleState> result = new CompletableFuture<>();
    Futures.onComplete(client.current(traces), (response, failure) -> {
      if (response == null) {
        result.completeExceptionally(new OracleException(message(failure)));
        return;
      }
      OracleState state = state(response);
      settle(result, state, memory.acceptCurrent(state, seen));
    });
    return result;
  }

  @Override
  public Optional<OracleState> unconfirmed() {
    return member.unconfirmed().get();
  }

  @Override
  public CompletableFuture<RevisionAges> ages() {
    // The second request finds every restore in a namespace that began before the revision of the
    // first.
    return history
        .showElapsed()
        .thenCompose(response -> client
            .current()
            .thenApply(later -> new RevisionAges(
                response.getElapsedList().stream()
                    .map(age -> new RevisionAges.Age(age.getRevision(), age.getAgeMs()))
                    .toList(),
                response.getRevision(),
                restoring(response))));
  }

  private Set<Integer> restoring(ShowHistoryResponse ofDefault) {
    return client.namespaces().all().stream()
        .filter(info -> info.getId() == NamespaceKeys.DEFAULT
            ? ofDefault.getBarriersList().stream()
                .anyMatch(barrier -> BarrierConflicts.isRestore(barrier.getName()))
            : info.getRestoring())
        .map(NamespaceInfo::getId)
        .collect(Collectors.toSet());
  }

  @Override
  public boolean isFilledBy(long run) {
    return InboundCopies.isFilledBy(client.namespaces().copy(NamespaceKeys.DEFAULT), run);
  }

  @Override
  public Oracle in(int namespace) {
    return namespace == NamespaceKeys.DEFAULT
        ? this
        : new NamespaceOracle(this, client::namespaces, namespace);
  }

  @Override
  public OracleState newestKnown() {
    return memory.newest();
  }

  private static <T> void settle(CompletableFuture<T> result, T response, Optional<String> stale) {
    if (stale.isPresent()) {
      result.completeExceptionally(new OracleException(stale.get()));
    } else {
      result.complete(response);
    }
  }

  private static String message(Throwable failure) {
    return "the revision oracle did not respond: " + failure.getMessage();
  }

  private static OracleState state(io.quorate.client.placement.OracleState response) {
    return new OracleState(
        response.revision(), response.compacted(), response.authRevision(), response.term());
  }

  @Override
  public long lastingRetriesFrom() {
    return memory.lastingRetriesFrom();
  }

  @Override
  public long featureLevel() {
    return client.newestKnown().featureLevel();
  }
}
