package io.quorate.placement.cluster;

/**
 * A record in PD's log. Each type contains the rule that applies it. The rules depend only on the
 * cluster state, so every member reaches the same state. They check again what the proposer
 * assumed, since the state may have changed.
 */
public sealed interface PlacementRecord
    permits InitCluster,
        RegisterStore,
        Bootstrap,
        AllocateIds,
        ExtendRevisions,
        UpdateRegions,
        UpdateServers,
        UpdateSettings,
        ChangeStoreState,
        UpdateSchedulerOverrides,
        Compact,
        SetGcBarrier,
        RenewGcBarrier,
        DeleteGcBarrier,
        RecordRevisionTime,
        ChangeAuth,
        RestoreCluster,
        BeginEpoch,
        RaiseFeatureLevel,
        ChangeNamespace,
        InNamespace,
        SetSpaceAlarm,
        OpenNamespace,
        ChangeCopy {
  ReplayResult replay(ClusterImage image);
}
