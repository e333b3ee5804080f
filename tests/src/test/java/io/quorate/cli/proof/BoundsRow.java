package io.quorate.cli.proof;

import java.util.List;

/**
 * A load of {@link BoundsIT}, with the requests, methods of etcd's API and log commands that it
 * exercises.
 */
enum BoundsRow {
  SDK_READS(BoundsLoads::sdkReads, /* inEveryBuild= */ false, "GET", "RANGE", "TXN"),
  ETCD_READS(BoundsLoads::etcdReads, /* inEveryBuild= */ false, "KV/Range"),
  JSON_READS(BoundsLoads::jsonReads, /* inEveryBuild= */ false, "KV/Range"),
  UNREAD_RESPONSES(
      BoundsLoads::unreadResponses, /* inEveryBuild= */ true, "GET", "RANGE", "TXN", "KV/Range"),
  ETCD_WATCHERS(BoundsLoads::etcdWatchers, /* inEveryBuild= */ true, "Watch/Watch"),
  SDK_WATCHERS(BoundsLoads::sdkWatchers, /* inEveryBuild= */ false),
  KEPT_VALUES(BoundsLoads::keptValues, /* inEveryBuild= */ true, "TXN", "Txn"),
  ETCD_PREVIOUS_VALUES(
      BoundsLoads::etcdPreviousValues,
      /* inEveryBuild= */ true,
      "PUT",
      "DELETE_RANGE",
      "Put",
      "DeleteRange",
      "KV/Put",
      "KV/DeleteRange",
      "KV/Txn"),
  LEASE_WITH_MANY_KEYS(
      BoundsLoads::leaseWithManyKeys,
      /* inEveryBuild= */ false,
      "LEASE_REVOKE",
      "LEASE_STRIP",
      "DeleteKeys",
      "Lease/LeaseRevoke",
      "Lease/LeaseTimeToLive"),
  ELECTION_OBSERVERS(BoundsLoads::electionObservers, /* inEveryBuild= */ false, "Election/Observe"),
  LARGE_TRANSACTIONS(
      BoundsLoads::largeTransactions,
      /* inEveryBuild= */ false,
      "PREWRITE",
      "COMMIT",
      "RESOLVE_LOCKS",
      "Prewrite",
      "Commit",
      "ResolveLocks"),
  SDK_PREVIOUS_VALUES(
      BoundsLoads::sdkPreviousValues, /* inEveryBuild= */ false, "PUT", "DELETE_RANGE"),
  ONE_TRANSACTION_OF_MANY_VALUES(
      BoundsLoads::oneTransactionOfManyValues, /* inEveryBuild= */ false, "KV/Txn"),
  TRANSACTIONS_OVER_MANY_KEYS(
      BoundsLoads::transactionsOverManyKeys, /* inEveryBuild= */ false, "TXN", "KV/Txn"),
  LARGE_ETCD_REQUESTS(
      loads -> loads.arrivals().largeEtcdRequests(), /* inEveryBuild= */ true, "KV/Txn"),
  LARGE_SDK_REQUESTS(
      loads -> loads.arrivals().largeSdkRequests(), /* inEveryBuild= */ false, "TXN"),
  MANY_SDK_REQUESTS(loads -> loads.arrivals().manySdkRequests(), /* inEveryBuild= */ false, "PUT"),
  MANY_CALLS(loads -> loads.arrivals().manyCalls(), /* inEveryBuild= */ false),
  MANY_CONNECTIONS(loads -> loads.arrivals().manyConnections(), /* inEveryBuild= */ false),
  RETURNING_FOLLOWER(BoundsLoads::returningFollower, /* inEveryBuild= */ false),
  RETRIED_WRITES(BoundsLoads::retriedWrites, /* inEveryBuild= */ false),
  MANY_TENANTS(BoundsLoads::manyTenants, /* inEveryBuild= */ false),
  MANY_LEASES(
      BoundsLoads::manyLeases,
      /* inEveryBuild= */ false,
      "LEASE_GRANT",
      "Grant",
      "Lease/LeaseGrant",
      "Lease/LeaseLeases"),
  ALL_KINDS_AT_ONCE(BoundsLoads::allKindsAtOnce, /* inEveryBuild= */ false);

  interface Load {
    void run(BoundsLoads loads) throws InterruptedException;
  }

  @SuppressWarnings("ImmutableEnumChecker") // A reference to a method.
  final Load load;

  final boolean inEveryBuild;

  @SuppressWarnings("ImmutableEnumChecker") // An unmodifiable list.
  final List<String> covers;

  BoundsRow(Load load, boolean inEveryBuild, String... covers) {
    this.load = load;
    this.inEveryBuild = inEveryBuild;
    this.covers = List.of(covers);
  }
}
