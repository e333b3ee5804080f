package io.quorate.placement.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.model.Bytes;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.placement.cluster.BootstrapPlan;
import io.quorate.placement.cluster.InitCluster;
import io.quorate.placement.cluster.PlacementCodec;
import io.quorate.placement.cluster.PlacementRecord;
import io.quorate.placement.cluster.ProposalResult;
import io.quorate.placement.cluster.RegisterStore;
import io.quorate.placement.metrics.PlacementMetrics;
import io.quorate.placement.node.PlacementStateMachine;
import io.quorate.placement.node.group.PlacementErrors;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.placement.node.group.RebuildHost;
import io.quorate.placement.node.group.SettingsHost;
import io.quorate.placement.oracle.OracleHost;
import io.quorate.placement.oracle.OracleLimits;
import io.quorate.placement.registry.RegistryHost;
import io.quorate.placement.registry.RegistryLimits;
import io.quorate.raft.LogEntry;
import io.quorate.raft.ReplicatedLog;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ScheduleHostTest {
  private final PlacementMetrics metrics = new PlacementMetrics(new SimpleMeterRegistry());
  private final PlacementStateMachine machine = new PlacementStateMachine();
  private long index;

  private void replay(PlacementRecord record) {
    machine.apply(List.of(new LogEntry(++index, 1, Bytes.wrap(PlacementCodec.encode(record)))));
  }

  /** Returns a log that fails on every call. */
  @SuppressWarnings("unchecked")
  private static ReplicatedLog<ProposalResult> silentLog() {
    return (ReplicatedLog<ProposalResult>) Proxy.newProxyInstance(
        ScheduleHostTest.class.getClassLoader(),
        new Class<?>[] {ReplicatedLog.class},
        (proxy, method, arguments) -> {
          throw new AssertionError("not expected: " + method);
        });
  }

  @Test
  void aQueryDoesNotChangeTheRound() {
    replay(new InitCluster(17, 1));
    replay(new RegisterStore(new StoreDescriptor(
        StoreId.NONE, 101, "h1:1", "h1:2", Map.of(), StoreDescriptor.State.UP)));
    replay(BootstrapPlan.plan(
        List.of(Bytes.utf8("m")), List.copyOf(machine.image().stores().keySet()), 1, 0));
    ReplicatedLog<ProposalResult> log = silentLog();
    PlacementGroup group = PlacementGroup.of(
        log,
        machine,
        leader ->
            new OracleHost(log, machine::image, leader, () -> 0, OracleLimits.defaults(), metrics),
        leader -> new RegistryHost(
            machine::image,
            () -> PlacementErrors.notLeader(leader.get()),
            () -> 0,
            RegistryLimits::defaults,
            metrics),
        new RebuildHost(false, machine::image),
        new SettingsHost(Map.of(), Map.of(), machine::image),
        List::of);
    group.registry().onLeading(1);
    group.registry().onImage();
    ScheduleHost schedules = new ScheduleHost(group, () -> 0, metrics);
    schedules.onLeading(1);

    long before = schedules.view().orElseThrow().round();
    assertThat(schedules.view().orElseThrow().round()).isEqualTo(before);
    var _ = schedules.round();
    assertThat(schedules.view().orElseThrow().round()).isEqualTo(before + 1);
  }
}
