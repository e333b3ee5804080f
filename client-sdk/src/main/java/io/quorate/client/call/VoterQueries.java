package io.quorate.client.call;

import io.quorate.client.route.RegionDirectory;
import io.quorate.client.route.Route;
import io.quorate.client.store.LeaderSearch;
import io.quorate.concurrent.Futures;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.Protocol;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.proto.LeadersResponse;
import io.quorate.proto.RegionLeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Asks the voters of regions for their leaders. Owned by {@link RegionClient}. Thread-safe. */
record VoterQueries(RegionDirectory directory, StoreConnections connections)
    implements LeaderSearch {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  @Override
  public void find(StoreId silent, Collection<RegionDescriptor> regions, Runnable onFound) {
    Map<StoreId, Map<Long, RegionDescriptor>> byVoter = new HashMap<>();
    for (RegionDescriptor region : regions) {
      for (Peer peer : region.peers()) {
        if (peer.role() == PeerRole.VOTER && !peer.store().equals(silent)) {
          Map<Long, RegionDescriptor> requested =
              byVoter.computeIfAbsent(peer.store(), any -> new HashMap<>());
          if (requested.size() < Protocol.MAX_REGIONS_PER_LEADERS_REQUEST) {
            requested.put(region.id().value(), region);
          }
        }
      }
    }
    byVoter.forEach((voter, requested) -> {
      StoreDescriptor store = directory.store(voter);
      if (store != null) {
        Futures.onComplete(
            connections.get(store).link().leaders(requested.keySet(), TIMEOUT),
            (response, failure) -> {
              if (response != null && learn(silent, requested, response)) {
                onFound.run();
              }
            });
      }
    });
  }

  /** Returns whether the response names a leader on another store. */
  private boolean learn(
      StoreId silent, Map<Long, RegionDescriptor> requested, LeadersResponse response) {
    List<Route> found = new ArrayList<>();
    for (RegionLeader named : response.getLeadersList()) {
      RegionDescriptor region = requested.get(named.getRegionId());
      if (region != null) {
        region.peers().stream()
            .filter(
                peer -> peer.replica() == named.getReplicaId() && !peer.store().equals(silent))
            .forEach(leader -> found.add(Route.of(region, leader, named.getTerm())));
      }
    }
    directory.learnLeaders(found);
    return !found.isEmpty();
  }
}
