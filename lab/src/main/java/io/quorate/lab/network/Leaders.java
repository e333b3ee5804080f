package io.quorate.lab.network;

import io.quorate.client.QuorateClient;
import io.quorate.client.placement.Located;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.proto.MembersResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/** Finds and places the leaders of three Quorate servers. Blocks. */
record Leaders(DistantServers servers, QuorateClient client) {
  /** Returns the server that leads PD. */
  int ofPlacement() {
    MembersResponse group = client.placement().awaitMembers().join();
    return IntStream.range(0, DistantServers.COUNT)
        .filter(server -> group.getMembersList().stream()
            .anyMatch(member -> member.getMemberId() == group.getLeaderId()
                && member.getAddress().equals(servers.address(server))))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("PD has no leader"));
  }

  /** Returns the sum of the terms of PD and all regions. Each election raises it. */
  long terms() {
    return client.placement().awaitMembers().join().getTerm()
        + client.placement().listRegions().join().stream()
            .mapToLong(Located::term)
            .sum();
  }

  /** Moves the leader of each region to its server, and keeps it there. */
  void place(IntUnaryOperator serverOfRegion) {
    for (String scheduler : List.of("balance-leader-scheduler", "balance-hot-region-scheduler")) {
      client.placement().admin().pauseScheduler(scheduler, Duration.ZERO).join();
    }
    servers.await("the leaders have moved", () -> {
      List<Located> regions = client.placement().listRegions().join();
      return IntStream.range(0, regions.size())
              .filter(i -> !isLedBy(regions.get(i), storeOf(serverOfRegion.applyAsInt(i))))
              .count()
          == 0;
    });
  }

  /** Requests the transfer if it is not. PD refuses while an earlier one runs. */
  private boolean isLedBy(Located region, StoreId store) {
    if (region.leader().map(Peer::store).equals(Optional.of(store))) {
      return true;
    }
    client
        .placement()
        .admin()
        .transferLeader(region.region().id(), store)
        .exceptionally(busy -> List.of())
        .join();
    return false;
  }

  private StoreId storeOf(int server) {
    return client.placement().lookup(KeyRange.ALL, 1).join().stores().stream()
        .filter(store -> store.clientAddress().equals(servers.address(server)))
        .map(StoreDescriptor::id)
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("server " + server + " holds no replica"));
  }
}
