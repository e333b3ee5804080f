package io.quorate.region.serve.lease;

import io.quorate.model.Peer;
import io.quorate.model.StoreId;
import io.quorate.region.command.MergeState;
import io.quorate.region.command.Split;
import io.quorate.region.serve.call.RegionContext;
import io.quorate.region.serve.lease.LeaseTimesMessage.Remaining;
import io.quorate.region.serve.lease.LeaseTimesMessage.Source;
import io.quorate.region.storage.RegionStore;
import java.util.List;

/**
 * Passes the changes of a region's leader and range to its {@link LeaseLoop}, and keeps the
 * remaining times of its leases across the planned ones. A leader accepts only the times of its
 * direct predecessor, since any leader in between may have renewed a lease. Runs on the region's
 * mailbox.
 */
public final class LeaseHandover {
  private final RegionContext context;
  private final LeaseLoop leases;
  private final LeaseTimesExchange exchange;
  private final long selfStore;

  /** The last term in which this replica was the leader. */
  private long term;

  /** The epoch version whose leases the loop has. */
  private long version;

  /** Counts the events after which a response is outdated. */
  private long changes;

  public LeaseHandover(
      RegionContext context, LeaseLoop leases, LeaseTimesExchange exchange, long selfStore) {
    this.context = context;
    this.leases = leases;
    this.exchange = exchange;
    this.selfStore = selfStore;
  }

  public void onLeading(long newTerm) {
    changes++;
    version = context.descriptor().epoch().version();
    leases.onLeading();
    if (newTerm == term) {
      // The transfer has failed. The next keep-alive would contradict the offer.
      leases.shorten(exchange.withdraw(sourceOfTerm(term)));
    } else {
      request(sourceOfTerm(newTerm - 1));
    }
    term = newTerm;
  }

  /**
   * Ends the tracking of leases.
   *
   * @param planned if false, clients may have been unable to renew their leases, which therefore
   *     get their full time again
   */
  public void onLeadershipLost(boolean planned) {
    changes++;
    if (planned) {
      exchange.offer(sourceOfTerm(term), leases.remainingTimes(), context.now());
    }
    leases.onLeadershipLost();
  }

  /** Called on the leader after a split or a step of a merge. */
  public void onRangeChanged() {
    RegionStore store = context.store();
    RegionStore.EpochState epochState = store.epochState();
    MergeState merge = store.mergeState();
    List<Remaining> before = leases.remainingTimes();
    leases.onRangeChanged();
    // Read after the state: a change by a later leader would not make these times the last ones.
    if (store.appliedTerm() == term) {
      offerToChildren(before.stream().filter(time -> !leases.owns(time.id())).toList());
      merge
          .frozen()
          .ifPresent(by ->
              exchange.offer(Source.ofMerge(by.left(), by.generation()), before, context.now()));
      if (epochState.grownAt() > version) {
        merge.decisions().stream()
            .filter(MergeState.Decision::committed)
            .mapToLong(MergeState.Decision::generation)
            .max()
            .ifPresent(
                generation -> request(Source.ofMerge(epochState.descriptor().id(), generation)));
      }
    }
    version = epochState.descriptor().epoch().version();
  }

  private void offerToChildren(List<Remaining> moved) {
    context.errors().splitChildren().stream()
        .filter(child -> child.epoch().version() > version)
        .forEach(child ->
            exchange.offer(Source.ofTerm(child.id(), Split.BASE_TERM), moved, context.now()));
  }

  private Source sourceOfTerm(long ofTerm) {
    return Source.ofTerm(context.descriptor().id(), ofTerm);
  }

  private void request(Source source) {
    if (leases.count() == 0) {
      return;
    }
    long requestedAt = changes;
    long grownAt = context.store().epochState().grownAt();
    List<StoreId> others = context.descriptor().peers().stream()
        .map(Peer::store)
        .filter(store -> store.value() != selfStore)
        .toList();
    exchange.request(
        source,
        others,
        times -> context.post(() -> {
          // After another merge, a lease may have left the region, been renewed, and returned.
          if (changes == requestedAt && context.store().epochState().grownAt() == grownAt) {
            leases.shorten(times);
          }
        }),
        context.now());
  }
}
