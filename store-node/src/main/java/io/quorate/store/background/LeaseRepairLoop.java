package io.quorate.store.background;

import io.quorate.client.Compare;
import io.quorate.client.NamespaceClients;
import io.quorate.client.QuorateClient;
import io.quorate.client.TxnOp;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.RegionDescriptor;
import io.quorate.namespace.KeyMapping;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.NamespaceTable;
import io.quorate.region.engine.StoreEngine;
import io.quorate.region.serve.RegionHost;
import io.quorate.region.serve.lease.LeaseRepair;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link LeaseRepair} once for each region that may need it: those of a namespace whose
 * successor was dropped. Owned by {@link NamespaceLoop}, on a thread of its own. Blocks.
 */
final class LeaseRepairLoop {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseRepairLoop.class);

  private final StoreEngine engine;
  private final Supplier<NamespaceTable> namespaces;
  private final Supplier<NamespaceClients> clients;

  /**
   * The repaired regions that this store leads. A merge may end that state, and changes the epoch.
   */
  private final Set<RegionDescriptor> repaired = new HashSet<>();

  LeaseRepairLoop(
      StoreEngine engine, Supplier<NamespaceTable> namespaces, Supplier<NamespaceClients> clients) {
    this.engine = engine;
    this.namespaces = namespaces;
    this.clients = clients;
  }

  void tick() throws InterruptedException {
    List<RegionHost> affected = engine.led().stream().filter(this::isAffected).toList();
    repaired.retainAll(affected.stream().map(RegionHost::descriptor).collect(Collectors.toSet()));
    for (RegionHost region : affected) {
      if (!repaired.contains(region.descriptor())) {
        repair(region);
      }
    }
  }

  private boolean isAffected(RegionHost region) {
    NamespaceTable table = namespaces.get();
    int namespace = NamespaceKeys.of(region.descriptor().range());
    return table.isDropped(namespace + 1) && !table.isDropped(namespace);
  }

  private void repair(RegionHost region) throws InterruptedException {
    RegionDescriptor descriptor = region.descriptor();
    LeaseRepair repair = region.leaseRepair();
    if (repair.isDone()) {
      repaired.add(descriptor);
      return;
    }
    KeyMapping keys = KeyMapping.of(descriptor.range());
    try {
      repair.run(new Requests(clients.get().of(keys.namespace()), keys));
    } catch (ExecutionException | TimeoutException e) {
      LOG.info(
          "the check of a region's leases is incomplete, retrying: region={} cause={}",
          descriptor.id(),
          Futures.cause(e).toString());
    }
  }

  private record Requests(QuorateClient client, KeyMapping keys) implements LeaseRepair.Namespace {
    @Override
    public CompletableFuture<OptionalLong> grantRevision(long lease) {
      return client
          .leases()
          .timeToLive(lease, /* keys= */ false)
          .thenApply(status ->
              status.exists() ? OptionalLong.of(status.grantRevision()) : OptionalLong.empty());
    }

    @Override
    public CompletableFuture<?> delete(Bytes stored, long modRevision) {
      Bytes key = keys.visible(stored);
      return client
          .txn()
          .when(Compare.modRevision(key, Compare.Relation.EQUAL, modRevision))
          .then(TxnOp.delete(key))
          .commit();
    }
  }
}
