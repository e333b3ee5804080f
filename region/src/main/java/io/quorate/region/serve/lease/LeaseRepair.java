package io.quorate.region.serve.lease;

import io.quorate.api.Internal;
import io.quorate.model.Borders;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.Response;
import io.quorate.region.command.Command;
import io.quorate.region.command.lease.LeaseKeyCommand;
import io.quorate.region.command.lease.RepairLeases;
import io.quorate.region.lease.LeaseView;
import io.quorate.region.lease.Registration;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.ReplicaLeases.LeasedKey;
import io.quorate.region.storage.ReplicaLeases.LeasedKeyPage;
import io.quorate.region.storage.ReplicaRead;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs the leases of a region into which a dropped namespace may have been merged before feature
 * level 12. Such a merge replaced the region's registrations by those with the same lease ids. Puts
 * under these leases then failed, and their revocation left the keys.
 *
 * <p>The repair indexes all keys that have a lease, and removes foreign registrations. It then
 * registers every key whose lease exists, and deletes the keys whose lease does not. Every step is
 * conditional, so requests go on meanwhile, and another leader can start again.
 *
 * <p>Created for one attempt on the leader. Blocks; not thread-safe.
 *
 * @hidden
 */
@Internal
public final class LeaseRepair {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseRepair.class);
  private static final int PAGE_BYTES = 16 << 10;

  /** How often a page is read again because its keys or leases have changed. */
  private static final int ROUNDS_MAX = 8;

  /** The requests to the region's namespace. */
  public interface Namespace {
    /** Returns the grant revision of the lease; empty if the lease does not exist. */
    CompletableFuture<OptionalLong> grantRevision(long lease);

    /** Deletes a stored key if it still has this revision. */
    CompletableFuture<?> delete(Bytes key, long modRevision);
  }

  private final RegionStore store;
  private final RegionDescriptor region;
  private final ReplicaRead scan;
  private final Function<Command, CompletableFuture<Response>> log;
  private final SharedLeaseContext shared;
  private final Runnable pace;

  /**
   * @param log proposes a command to the region
   * @param pace may pause a scan
   */
  public LeaseRepair(
      RegionStore store,
      Function<Command, CompletableFuture<Response>> log,
      SharedLeaseContext shared,
      Runnable pace) {
    this.store = store;
    this.region = store.descriptor();
    this.scan = store.beginRead(region.range());
    this.log = log;
    this.shared = shared;
    this.pace = pace;
  }

  public boolean isDone() {
    return store.leases().registration(Registration.REPAIRED.lease()) != null;
  }

  /**
   * Repairs the region.
   *
   * @throws ExecutionException if a request has failed, or a lease is just being revoked; the
   *     repair must be run again
   */
  public void run(Namespace namespace)
      throws ExecutionException, InterruptedException, TimeoutException {
    // Once this entry is applied, the replica has all that earlier leaders wrote.
    await(propose(new RepairLeases(List.of(), List.of(), 0)));
    indexKeys();
    removeForeign(namespace);
    Optional<KeyRange> rest = Optional.of(region.range());
    while (rest.isPresent()) {
      rest = repairPage(rest.get(), namespace);
    }
    await(propose(new RepairLeases(List.of(), List.of(), region.epoch().version())));
  }

  private <T> T read(Supplier<T> step) throws ExecutionException {
    return scan.run(step)
        .orElseThrow(() -> new ExecutionException(
            new IllegalStateException("the replica changed during the repair")));
  }

  private LeasedKeyPage leasedKeys(KeyRange range) throws ExecutionException {
    return read(() -> store.leaseRecords().scanLeasedKeys(range, PAGE_BYTES, pace));
  }

  /** Gives all replicas the same index, on which the later steps depend. */
  private void indexKeys() throws ExecutionException, InterruptedException, TimeoutException {
    Optional<KeyRange> rest = Optional.of(region.range());
    while (rest.isPresent()) {
      LeasedKeyPage page = leasedKeys(rest.get());
      if (!page.keys().isEmpty()) {
        List<Bytes> keys = page.keys().stream().map(LeasedKey::key).toList();
        await(propose(new RepairLeases(List.of(), keys, 0)));
      }
      rest = page.rest();
    }
  }

  private void removeForeign(Namespace namespace)
      throws ExecutionException, InterruptedException, TimeoutException {
    for (long from = 1; from != 0; ) {
      long first = from;
      List<Registration> page =
          read(() -> store.leaseRecords().registrations(region.id(), first, PAGE_BYTES));
      List<CompletableFuture<Boolean>> verdicts =
          page.stream().map(one -> isForeign(one, namespace)).toList();
      List<RepairLeases.Foreign> foreign = new ArrayList<>();
      for (int i = 0; i < page.size(); i++) {
        if (await(verdicts.get(i))) {
          foreign.add(new RepairLeases.Foreign(page.get(i).lease(), page.get(i).grantRevision()));
        }
      }
      if (!foreign.isEmpty()) {
        await(propose(new RepairLeases(foreign, List.of(), 0)));
        LOG.warn(
            "lease registrations of a dropped namespace removed: region={} count={}",
            region.id(),
            foreign.size());
      }
      from = page.isEmpty() ? 0 : page.get(page.size() - 1).lease() + 1;
    }
  }

  /**
   * A live registration names keys of its namespace. An end record names none, nor does a
   * registration after a merge. These do harm only if they are newer than the present grant of its
   * id, which no record of this namespace can be.
   */
  private CompletableFuture<Boolean> isForeign(Registration one, Namespace namespace) {
    if (!one.known().isEmpty()) {
      return CompletableFuture.completedFuture(one.known().ranges().stream()
          .noneMatch(keys -> NamespaceKeys.mayMerge(keys, region.range())));
    }
    return namespace
        .grantRevision(one.lease())
        .thenApply(grant -> grant.isPresent() && grant.getAsLong() < one.grantRevision());
  }

  /** Repairs the first keys of the range, and returns the rest. */
  private Optional<KeyRange> repairPage(KeyRange range, Namespace namespace)
      throws ExecutionException, InterruptedException, TimeoutException {
    for (int round = 0; round < ROUNDS_MAX; round++) {
      LeasedKeyPage page = leasedKeys(range);
      Map<Long, List<LeasedKey>> unregistered = read(() -> unregistered(page));
      if (unregistered.isEmpty()) {
        return page.rest();
      }
      await(CompletableFuture.allOf(unregistered.entrySet().stream()
          .map(lease -> registerOrDelete(lease.getKey(), lease.getValue(), namespace))
          .toArray(CompletableFuture<?>[]::new)));
    }
    throw new ExecutionException(new IllegalStateException("leases are being revoked"));
  }

  /** Returns the keys that still have their lease, but no registration for it. */
  private Map<Long, List<LeasedKey>> unregistered(LeasedKeyPage page) {
    LeaseView leases = store.leases();
    return page.keys().stream()
        .filter(one -> !leases.admits(one.lease(), one.key()))
        .filter(one -> store.head(one.key()).lease() == one.lease())
        .collect(Collectors.groupingBy(LeasedKey::lease));
  }

  /** Does neither while the lease is being revoked, so that its keys go at one revision. */
  private CompletableFuture<?> registerOrDelete(
      long lease, List<LeasedKey> keys, Namespace namespace) {
    return namespace.grantRevision(lease).thenCompose(grant -> {
      if (grant.isPresent()) {
        return register(lease);
      }
      LOG.warn(
          "deleting keys that outlived their lease: region={} lease={} keys={}",
          region.id(),
          Long.toHexString(lease),
          keys.size());
      return CompletableFuture.allOf(keys.stream()
          .map(one -> namespace.delete(one.key(), one.modRevision()))
          .toArray(CompletableFuture<?>[]::new));
    });
  }

  private CompletableFuture<Void> register(long lease) {
    return shared
        .ownerClient()
        .register(lease, Borders.widen(region.range()))
        .thenCompose(found -> found
            .map(owner -> propose(new LeaseKeyCommand.Attach(
                lease, owner.grantRevision(), owner.range(), owner.ownerRevision())))
            .orElseGet(CompletableFuture::allOf));
  }

  private CompletableFuture<Void> propose(Command command) {
    return log.apply(command).thenAccept(response -> {
      if (!response.hasLease()) {
        throw new IllegalStateException("the region answered " + response.getBodyCase());
      }
    });
  }

  private <T> T await(CompletableFuture<T> step)
      throws ExecutionException, InterruptedException, TimeoutException {
    // A step has up to three requests in a row.
    return step.get(3 * shared.config().callTimeout().toNanos(), TimeUnit.NANOSECONDS);
  }
}
