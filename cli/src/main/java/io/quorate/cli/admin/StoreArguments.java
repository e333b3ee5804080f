package io.quorate.cli.admin;

import io.quorate.cli.exit.PlacementChange;
import io.quorate.client.placement.PlacementClient;
import io.quorate.client.placement.PlacementException;
import io.quorate.model.StoreId;
import io.quorate.model.StoreNames;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Reads the stores on a command line: ids, or names of servers. Stateless; blocks on PD. */
final class StoreArguments {
  static final String DESCRIPTION = "Store id, or name of its server.";

  private StoreArguments() {}

  static StoreId find(PlacementClient placement, String store) {
    return names(placement).find(store);
  }

  static List<StoreId> findAll(PlacementClient placement, List<String> stores) {
    return stores.stream().map(store -> find(placement, store)).toList();
  }

  static StoreNames names(PlacementClient placement) {
    return new StoreNames(placement.listStores().join());
  }

  /** Waits for a change. If PD refuses it, the message names the servers of its stores too. */
  static <T> T awaitChange(PlacementClient placement, Supplier<CompletableFuture<T>> change) {
    // The names are read first, so that their failure cannot hide a refusal.
    StoreNames names = names(placement);
    try {
      return PlacementChange.await(change.get());
    } catch (CompletionException e) {
      if (e.getCause() instanceof PlacementException refusal && !refusal.isOutcomeUnknown()) {
        throw new CompletionException(new PlacementException(
            refusal.code(), names.addTo(String.valueOf(refusal.getMessage()))));
      }
      throw e;
    }
  }
}
