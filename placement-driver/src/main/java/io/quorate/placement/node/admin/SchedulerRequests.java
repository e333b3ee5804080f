package io.quorate.placement.node.admin;

import io.grpc.stub.StreamObserver;
import io.quorate.concurrent.Futures;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.placement.cluster.UpdateSchedulerOverrides;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.placement.schedule.ClusterView;
import io.quorate.placement.schedule.OperatorController;
import io.quorate.placement.schedule.Scheduler;
import io.quorate.placement.schedule.SchedulingDiagnostics;
import io.quorate.proto.Envelope;
import io.quorate.proto.ListSchedulersRequest;
import io.quorate.proto.PauseSchedulerRequest;
import io.quorate.proto.PlacementError;
import io.quorate.proto.ResumeSchedulerRequest;
import io.quorate.proto.SchedulerStatus;
import io.quorate.proto.SchedulersResponse;
import io.quorate.proto.WhyRegionRequest;
import io.quorate.proto.WhyResponse;
import io.quorate.proto.WhyStoreRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Answers requests about the schedulers: their state, pauses, and why they do not change a region
 * or store. Thread-safe.
 */
final class SchedulerRequests {
  private final PlacementGroup group;
  private final ScheduleHost schedules;
  private final Function<RegionId, CompletableFuture<List<String>>> elections;
  private final Function<Envelope, Optional<PlacementError>> check;

  /** @param check returns the reason to reject a request; empty if this member can answer it */
  SchedulerRequests(
      PlacementGroup group,
      ScheduleHost schedules,
      Function<RegionId, CompletableFuture<List<String>>> elections,
      Function<Envelope, Optional<PlacementError>> check) {
    this.group = group;
    this.schedules = schedules;
    this.elections = elections;
    this.check = check;
  }

  void list(ListSchedulersRequest request, StreamObserver<SchedulersResponse> out) {
    Optional<PlacementError> refusal = check.apply(request.getEnvelope());
    // Before the running operators are counted, so that one that starts in between is not missed.
    Optional<ScheduleHost.Outlook> outlook =
        refusal.isEmpty() ? schedules.outlook() : Optional.empty();
    SchedulersResponse.Builder response = schedulers(refusal).toBuilder();
    outlook.ifPresent(ahead -> response.setMoreToDo(ahead.moreToDo()));
    outlook
        .filter(any -> response.getPlanning())
        .ifPresent(ahead -> response.setMovesLeft(ahead.moves().toWire()));
    AdminService.respond(out, response.build());
  }

  void pause(PauseSchedulerRequest request, StreamObserver<SchedulersResponse> out) {
    Optional<PlacementError> refusal =
        check.apply(request.getEnvelope()).or(() -> unknown(request.getName()));
    if (refusal.isEmpty()) {
      schedules.pause(request.getName(), Math.max(0, request.getForMs()));
    }
    respondOncePersisted(refusal, out);
  }

  /** Responds after the settings are persisted, so that the next leader keeps them. */
  private void respondOncePersisted(
      Optional<PlacementError> refusal, StreamObserver<SchedulersResponse> out) {
    if (refusal.isPresent()) {
      AdminService.respond(out, schedulers(refusal));
      return;
    }
    group.propose(
        new UpdateSchedulerOverrides(schedules.overrides()),
        error -> AdminService.respond(out, schedulers(Optional.of(error))),
        proposalResult -> AdminService.respond(out, schedulers(Optional.empty())));
  }

  void resume(ResumeSchedulerRequest request, StreamObserver<SchedulersResponse> out) {
    Optional<PlacementError> refusal =
        check.apply(request.getEnvelope()).or(() -> unknown(request.getName()));
    if (refusal.isEmpty()) {
      schedules.resume(request.getName());
    }
    respondOncePersisted(refusal, out);
  }

  private Optional<PlacementError> unknown(String name) {
    List<String> names = schedules.rules().stream().map(Scheduler::name).toList();
    return names.contains(name)
        ? Optional.empty()
        : Optional.of(
            AdminService.invalid("no scheduler is named '" + name + "', known are " + names));
  }

  private SchedulersResponse schedulers(Optional<PlacementError> refusal) {
    if (refusal.isPresent()) {
      return SchedulersResponse.newBuilder().setError(refusal.get()).build();
    }
    Map<String, Long> paused = schedules.paused();
    List<OperatorController.Progress> running = schedules.operators(0);
    SchedulersResponse.Builder response = SchedulersResponse.newBuilder()
        .setPlanning(schedules.isPlanning())
        .setLastRoundMicros(TimeUnit.NANOSECONDS.toMicros(schedules.lastRoundNanos()));
    for (Scheduler rule : schedules.rules()) {
      Long until = paused.get(rule.name());
      response.addSchedulers(SchedulerStatus.newBuilder()
          .setName(rule.name())
          .setPaused(until != null)
          .setPausedForMs(
              until == null || until == 0
                  ? 0
                  : Math.max(1, TimeUnit.NANOSECONDS.toMillis(until - schedules.nowNanos())))
          .setRunning((int) running.stream()
              .filter(progress -> progress.operator().by().equals(rule.name()))
              .count()));
    }
    return response.build();
  }

  void whyRegion(WhyRegionRequest request, StreamObserver<WhyResponse> out) {
    RegionId id = new RegionId(request.getRegionId());
    CompletableFuture<List<String>> voters = check.apply(request.getEnvelope()).isPresent()
        ? CompletableFuture.completedFuture(List.of())
        : elections.apply(id);
    Futures.onComplete(voters, (lines, failure) -> {
      if (lines == null) {
        out.onError(failure);
      } else {
        why(request.getEnvelope(), out, view -> explain(view, id, lines));
      }
    });
  }

  private Optional<List<String>> explain(ClusterView view, RegionId id, List<String> voters) {
    List<String> lines = new ArrayList<>(voters);
    view.region(id)
        .ifPresent(region -> lines.addAll(SchedulingDiagnostics.region(
            view,
            schedules.scheduleConfig(),
            schedules.rules(),
            schedules.paused().keySet(),
            region)));
    if (lines.isEmpty()) {
      return Optional.empty();
    }
    lines.addAll(schedules.hysteresis().describe());
    return Optional.of(lines);
  }

  void whyStore(WhyStoreRequest request, StreamObserver<WhyResponse> out) {
    why(
        request.getEnvelope(),
        out,
        view -> view.store(new StoreId(request.getStoreId()))
            .map(store ->
                SchedulingDiagnostics.store(view, schedules.scheduleConfig(), store.id())));
  }

  private void why(
      Envelope envelope,
      StreamObserver<WhyResponse> out,
      Function<ClusterView, Optional<List<String>>> explain) {
    WhyResponse.Builder response = WhyResponse.newBuilder();
    Optional<PlacementError> refusal = check.apply(envelope);
    if (refusal.isPresent()) {
      AdminService.respond(out, response.setError(refusal.get()).build());
      return;
    }
    Optional<List<String>> lines = schedules.view().flatMap(explain);
    if (lines.isEmpty()) {
      response.setError(AdminService.invalid("it is unknown to the placement driver"));
    } else if (!schedules.isPlanning()) {
      response.addLines(
          "this PD became leader recently and waits for region heartbeats before it schedules");
    }
    AdminService.respond(out, response.addAllLines(lines.orElse(List.of())).build());
  }
}
