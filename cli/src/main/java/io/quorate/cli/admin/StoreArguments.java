package io.quorate.cli.admin;

import io.quorate.client.placement.PlacementClient;
import io.quorate.model.StoreId;
import io.quorate.model.StoreNames;
import java.util.List;

/** Reads the stores on a command line: ids, or names of servers. Stateless; blocks on PD. */
final class StoreArguments {
  static final String DESCRIPTION = "Store id, or name of its server.";

  private StoreArguments() {}

  static StoreId find(PlacementClient placement, String store) {
    return StoreNames.isId(store)
        ? new StoreId(Long.parseLong(store))
        : names(placement).find(store);
  }

  static List<StoreId> findAll(PlacementClient placement, List<String> stores) {
    return stores.stream().map(store -> find(placement, store)).toList();
  }

  static StoreNames names(PlacementClient placement) {
    return new StoreNames(placement.listStores().join());
  }
}
