package io.quorate.store.placement;

import io.quorate.namespace.InboundCopies;
import io.quorate.namespace.NamespaceTable;
import io.quorate.proto.NamespaceInfo;
import io.quorate.region.oracle.Oracle;
import io.quorate.region.oracle.OracleState;
import io.quorate.region.oracle.RevisionAges;
import io.quorate.region.oracle.RevisionBatch;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The store's oracle with the compacted revision and the revision of users of one namespace.
 * Thread-safe.
 *
 * @param table is at least as recent as every response of the oracle
 */
record NamespaceOracle(Oracle shared, Supplier<NamespaceTable> table, int namespace)
    implements Oracle {
  private OracleState own(OracleState state) {
    NamespaceInfo info = table.get().find(namespace).orElse(NamespaceInfo.getDefaultInstance());
    return new OracleState(
        state.revision(),
        Math.min(info.getCompacted(), state.revision()),
        info.getAuthRevision(),
        state.term());
  }

  @Override
  public CompletableFuture<RevisionBatch> next(int count) {
    return next(count, List.of());
  }

  @Override
  public CompletableFuture<RevisionBatch> next(int count, List<String> traces) {
    return shared
        .next(count, traces)
        .thenApply(batch -> new RevisionBatch(batch.first(), batch.last(), own(batch.state())));
  }

  @Override
  public CompletableFuture<OracleState> current() {
    return current(List.of());
  }

  @Override
  public CompletableFuture<OracleState> current(List<String> traces) {
    return shared.current(traces).thenApply(this::own);
  }

  @Override
  public Optional<OracleState> unconfirmed() {
    return shared.unconfirmed();
  }

  @Override
  public CompletableFuture<RevisionAges> ages() {
    return shared.ages();
  }

  @Override
  public OracleState newestKnown() {
    return own(shared.newestKnown());
  }

  @Override
  public boolean isFilledBy(long run) {
    return InboundCopies.isFilledBy(table.get().copy(namespace), run);
  }

  @Override
  public long lastingRetriesFrom() {
    return shared.lastingRetriesFrom();
  }

  @Override
  public long featureLevel() {
    return shared.featureLevel();
  }
}
