package io.quorate.client.placement;

import io.grpc.Status;
import io.quorate.client.relay.Probe;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.LoopChannel;
import io.quorate.client.transport.Unary;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.model.LostAddress;
import io.quorate.model.PlacementTraffic;
import io.quorate.model.Protocol;
import io.quorate.proto.ClusterEpoch;
import io.quorate.proto.MembersRequest;
import io.quorate.proto.MembersResponse;
import io.quorate.proto.PlacementError;
import io.quorate.proto.PlacementMember;
import io.quorate.proto.PlacementServiceGrpc;
import io.quorate.proto.StoreDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the members of the PD group and finds their leader. Owned by {@link PlacementClient}.
 * Confined to its loop, except for {@link #identity} and {@link #knownMembers}.
 */
final class LeaderFinder {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderFinder.class);

  /** A client must know added members before its leader fails. */
  private static final long REFRESH_SECONDS = 10;

  /** Minimum time between two requests for the successor of a silent leader. */
  private static final long SUCCESSOR_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(70);

  private static final int STORES_MAX = 8;

  private final PlacementClientConfig config;
  private final ChannelFactory factory;
  private final ScheduledExecutorService loop;
  private final Map<Endpoint, LoopChannel> channels = new LinkedHashMap<>();

  /**
   * By client address, which is how a follower names its leader. Empty unless this process is a
   * peer.
   */
  private final Map<String, String> peerAddresses = new HashMap<>();

  /** Asked only for the members, when none of these responds. */
  private final Map<Endpoint, LoopChannel> storeChannels = new HashMap<>();

  private volatile List<StoreDescriptor> stores = List.of();

  private volatile Identity identity;
  private volatile List<PlacementMember> lastMembers = List.of();
  private @Nullable Endpoint leader;
  private @Nullable Endpoint suspect;

  /** The member that has kept a caller waiting, and has not responded since. */
  private @Nullable Endpoint silent;

  private long successorRequestedNanos = System.nanoTime();

  /** The term of the response that has last named a leader. */
  private long term;

  private @Nullable CompletableFuture<Endpoint> search;
  private @Nullable ScheduledFuture<?> refreshing;
  private @Nullable Object loggedFailure;
  private int failedRounds;
  private boolean isSupported;
  private boolean closed;

  LeaderFinder(
      PlacementClientConfig config, ChannelFactory factory, ScheduledExecutorService loop) {
    this.config = config;
    this.factory = factory;
    this.loop = loop;
    this.identity = new Identity(
        config.clusterId(), 0, 0, config.clientId(), ClusterEpoch.getDefaultInstance());
  }

  Identity identity() {
    return identity;
  }

  /** Returns the members in the last response. */
  List<PlacementMember> knownMembers() {
    return lastMembers;
  }

  synchronized void identify(long clusterId, long storeId, long incarnation) {
    identity = new Identity(clusterId, storeId, incarnation, config.clientId(), identity.epoch());
  }

  /** Records the epoch in a response of this cluster's PD. */
  synchronized void onEpoch(ClusterEpoch epoch) {
    identity = identity.inEpoch(epoch);
  }

  /** Describes why a call to a member failed. */
  String explain(Status status) {
    return factory.explain(status);
  }

  LoopChannel channel(Endpoint endpoint) {
    return channels.computeIfAbsent(endpoint, to -> factory.openToPlacement(to, loop));
  }

  /** Returns the address of a member that this process must use. */
  private Endpoint endpointOf(PlacementMember member) {
    if (!factory.isPeer()) {
      return Endpoint.parse(member.getAddress());
    }
    String address = PlacementTraffic.peerAddress(member);
    peerAddresses.put(member.getAddress(), address);
    return Endpoint.parse(address);
  }

  /** Returns the leader, immediately if it is known. Concurrent callers share one search. */
  CompletableFuture<Endpoint> leader() {
    if (closed) {
      return CompletableFuture.failedFuture(closedNow());
    }
    if (leader != null) {
      return CompletableFuture.completedFuture(leader);
    }
    CompletableFuture<Endpoint> running = search;
    if (running != null) {
      return running;
    }
    CompletableFuture<Endpoint> found = new CompletableFuture<>();
    search = found;
    Futures.onComplete(queryAll(), (round, failure) -> {
      search = null;
      if (leader != null && (round == null || round.best().getTerm() < term)) {
        // A successor was found during the search.
        found.complete(leader);
      } else if (round != null && round.leader() != null) {
        if (!round.leader().equals(suspect)) {
          LOG.debug(
              "PD leader found: leader={} term={}", round.leader(), round.best().getTerm());
        }
        suspect = null;
        failedRounds = 0;
        leader = round.leader();
        term = round.best().getTerm();
        startRefreshing();
        found.complete(round.leader());
      } else {
        failedRounds++;
        if (failure != null) {
          learnMembersFromStores();
        }
        found.completeExceptionally(
            failure != null
                ? failure
                : new PlacementException(
                    PlacementError.Code.UNAVAILABLE,
                    "the placement drivers " + channels.keySet()
                        + " have no leader at the moment"));
      }
    });
    return found;
  }

  /** Remembers the stores that a response has named last. Thread-safe. */
  synchronized void onStores(List<StoreDescriptor> named) {
    Set<Long> seen = new HashSet<>();
    stores = Stream.concat(named.stream(), stores.stream())
        .filter(
            store -> seen.add(store.getStoreId()) && !LostAddress.isLost(store.getClientAddress()))
        .limit(STORES_MAX)
        .toList();
  }

  /** The whole group may have moved to other machines since the last refresh. */
  private void learnMembersFromStores() {
    Set<Endpoint> known = closed || factory.isPeer()
        ? Set.of()
        : stores.stream()
            .map(store -> Endpoint.parse(store.getClientAddress()))
            .filter(store -> !channels.containsKey(store))
            .collect(Collectors.toSet());
    List.copyOf(storeChannels.keySet()).stream()
        .filter(store -> !known.contains(store))
        .forEach(store -> Objects.requireNonNull(storeChannels.remove(store)).close());
    for (Endpoint store : known) {
      refreshFrom(storeChannels.computeIfAbsent(store, to -> factory.openToPlacement(to, loop)));
    }
  }

  private void startRefreshing() {
    if (refreshing == null && !closed) {
      refreshing = TaskScheduler.every(
          loop, Duration.ofSeconds(REFRESH_SECONDS), "request for PD's members", this::refresh);
    }
  }

  private void refresh() {
    if (leader != null && !closed) {
      refreshFrom(channel(leader));
    }
  }

  private void refreshFrom(LoopChannel process) {
    Futures.ignore(requestMembers(process, config.timeoutNanos(0)).thenAccept(response -> {
      // A server without a PD names no cluster. Each member's own response is checked anyway.
      if (!closed && (response.getEnvelope().getClusterId() == identity.clusterId())) {
        learnMembers(response);
      } else if (!closed && response.getEnvelope().getClusterId() == 0) {
        response.getMembersList().forEach(member -> channel(endpointOf(member)));
      }
    }));
  }

  private void learnMembers(MembersResponse response) {
    onEpoch(response.getEnvelope().getEpoch());
    lastMembers = response.getMembersList();
    lastMembers.forEach(member -> channel(endpointOf(member)));
  }

  /** Returns the members as known by the member with the highest term. Fails if none responds. */
  CompletableFuture<MembersResponse> members() {
    return queryAll().thenApply(Round::best);
  }

  /**
   * Like {@link #members()}, but repeats the request until the deadline while members are silent. A
   * refused connection fails it at once.
   */
  CompletableFuture<MembersResponse> members(long deadlineNanos) {
    long timeoutAt = System.nanoTime() + config.timeoutNanos(failedRounds);
    return members().exceptionallyCompose(failure -> {
      long now = System.nanoTime();
      return now - timeoutAt >= 0 && now - deadlineNanos < 0 && !closed
          ? members(deadlineNanos)
          : CompletableFuture.failedFuture(failure);
    });
  }

  /**
   * Asks each member of the group itself.
   *
   * @return ids of the members that do not respond or do not follow the leader
   */
  CompletableFuture<List<Long>> unavailable() {
    return members().thenCompose(known -> {
      List<CompletableFuture<Optional<Long>>> pending = new ArrayList<>();
      for (PlacementMember member : known.getMembersList()) {
        pending.add(requestMembers(channel(endpointOf(member)), config.timeoutNanos(0))
            .handle((response, failure) -> response != null
                    && response.getLeaderId() != 0
                    && response.getLeaderId() == known.getLeaderId()
                ? Optional.empty()
                : Optional.of(member.getMemberId())));
      }
      return CompletableFuture.allOf(pending.toArray(CompletableFuture[]::new))
          .thenApply(done -> pending.stream()
              .map(CompletableFuture::join)
              .flatMap(Optional::stream)
              .toList());
    });
  }

  /** Handles a response by a member that it is not the leader. */
  void notLeading(Endpoint endpoint, String leaderAddress) {
    if (endpoint.equals(leader)) {
      leader = null;
    }
    if (!leaderAddress.isEmpty()) {
      Endpoint named = Endpoint.parse(peerAddresses.getOrDefault(leaderAddress, leaderAddress));
      if (!named.equals(endpoint)) {
        leader = named;
        if (!channels.containsKey(named)) {
          refresh();
        }
      } else {
        // The leader's address may have led to a server without a member.
        onMisdirected(endpoint);
      }
    }
  }

  /** Handles a leader that does not respond. The next search prefers other members. */
  void failed(Endpoint endpoint) {
    if (endpoint.equals(leader)) {
      leader = null;
      suspect = endpoint;
    }
    LoopChannel channel = channels.get(endpoint);
    if (channel != null) {
      channel.channel().resetConnectBackoff();
    }
  }

  boolean isSilent(Endpoint member) {
    return member.equals(silent);
  }

  void onResponse(Endpoint member) {
    if (isSilent(member)) {
      silent = null;
    }
  }

  /**
   * Returns whether another member is known to lead instead of one that does not respond. If not,
   * asks the others.
   */
  boolean isReplaced(Endpoint waitedFor) {
    if (leader != null && !leader.equals(waitedFor)) {
      return true;
    }
    silent = waitedFor;
    long now = System.nanoTime();
    if (!closed && now - successorRequestedNanos >= SUCCESSOR_PAUSE_NANOS) {
      successorRequestedNanos = now;
      lastMembers.stream()
          .map(this::endpointOf)
          .filter(member -> !member.equals(waitedFor))
          .forEach(member -> Futures.onComplete(
              requestMembers(channel(member), config.timeoutNanos(0)), (response, failure) -> {
                if (response != null) {
                  followSuccessor(waitedFor, response);
                }
              }));
    }
    return false;
  }

  private void followSuccessor(Endpoint waitedFor, MembersResponse response) {
    if (closed
        || response.getEnvelope().getClusterId() != identity.clusterId()
        || response.getTerm() < term) {
      return;
    }
    Endpoint named = leaderOf(response);
    if (named != null && !named.equals(waitedFor)) {
      leader = named;
      term = response.getTerm();
    }
  }

  private CompletableFuture<MembersResponse> requestMembers(LoopChannel member, long timeoutNanos) {
    return Unary.call(
        member,
        PlacementServiceGrpc.getMembersMethod(),
        MembersRequest.newBuilder().setEnvelope(identity.envelope()).build(),
        timeoutNanos,
        /* trace= */ "");
  }

  private @Nullable Endpoint leaderOf(MembersResponse response) {
    learnMembers(response);
    Endpoint found = null;
    for (PlacementMember member : response.getMembersList()) {
      if (member.getMemberId() == response.getLeaderId() && response.getLeaderId() != 0) {
        found = endpointOf(member);
      }
    }
    return found;
  }

  /**
   * Returns whether a response comes from another cluster, or from another member than the one with
   * this address.
   */
  private boolean isMisdirected(Endpoint address, MembersResponse response) {
    long theirs = response.getEnvelope().getClusterId();
    long ours = identity.clusterId();
    List<Long> atAddress = response.getMembersList().stream()
        .filter(member -> address
            .toString()
            .equals(factory.isPeer() ? PlacementTraffic.peerAddress(member) : member.getAddress()))
        .map(PlacementMember::getMemberId)
        .toList();
    return (ours != 0 && theirs != 0 && ours != theirs)
        || (response.getMemberId() != 0
            && !atAddress.isEmpty()
            && !atAddress.contains(response.getMemberId()));
  }

  private void onMisdirected(Endpoint address) {
    Probe.onMisdirected(
        channel(address).channel(),
        (other, timeout) -> requestMembers(new LoopChannel(other, loop), timeout.toNanos())
            .handle((response, failure) -> response != null && !isMisdirected(address, response)));
  }

  void close() {
    closed = true;
    if (refreshing != null) {
      refreshing.cancel(false);
    }
    channels.values().forEach(LoopChannel::close);
    storeChannels.values().forEach(LoopChannel::close);
  }

  static PlacementException closedNow() {
    return new PlacementException(
        PlacementError.Code.UNAVAILABLE, "the placement client was closed");
  }

  /** Result of one request to all members. */
  private record Round(@Nullable Endpoint leader, MembersResponse best) {}

  /**
   * Queries a second time if the responses name no leader but further members, as those of a server
   * without PD do.
   */
  private CompletableFuture<Round> queryAll() {
    CompletableFuture<Round> result = new CompletableFuture<>();
    try {
      config.endpoints().forEach(this::channel);
      int known = channels.size();
      Futures.onComplete(
          queryKnown()
              .thenCompose(round -> round.leader() == null && channels.size() > known && !closed
                  ? queryKnown()
                  : CompletableFuture.completedFuture(round))
              .thenApply(this::requireSupported),
          (round, failure) -> {
            if (failure == null) {
              logRecovery();
              result.complete(round);
            } else {
              result.completeExceptionally(logged(Futures.cause(failure)));
            }
          });
    } catch (RuntimeException | Error e) { // All requests to PD wait for this result.
      result.completeExceptionally(logged(e));
    }
    return result;
  }

  /** The stores of an older cluster would ignore fields of requests. The level never falls. */
  private Round requireSupported(Round round) {
    MembersResponse response = round.best();
    isSupported |= response.getFeatureLevel() >= Protocol.FEATURE_LEVEL_MIN;
    // A process that only names the members has no term.
    if (isSupported || response.getTerm() == 0) {
      return round;
    } else if (response.getEnvelope().getFeatureLevel() < Protocol.FEATURE_LEVEL_MIN) {
      throw new PlacementException(
          PlacementError.Code.INVALID,
          "the cluster runs release 0.8 or older, with which this release cannot work: use the former release here. Upgrade the cluster to 0.9 first, or stop all its processes before you start the new ones");
    } else if (response.getBootstrapped()) {
      throw new PlacementException(
          PlacementError.Code.UNAVAILABLE,
          "the cluster has feature level " + response.getFeatureLevel()
              + ", and this release needs " + Protocol.FEATURE_LEVEL_MIN
              + ": finish its upgrade to 0.9, and remove its dead stores");
    }
    return round;
  }

  /** Logs the failure of a round unless the last round failed in the same way. */
  private Throwable logged(Throwable failure) {
    PlacementException known = failure instanceof PlacementException pd ? pd : null;
    Object kind = known == null ? failure.getClass() : known.code();
    if (!closed && !kind.equals(loggedFailure)) {
      loggedFailure = kind;
      if (known == null) {
        LOG.warn("search for PD failed in the client", failure);
      } else if (known.isTemporary()) {
        LOG.info("PD is unreachable, retrying: cause={}", known.getMessage());
      } else {
        LOG.warn("PD cannot be used: cause={}", known.getMessage());
      }
    }
    return failure;
  }

  private void logRecovery() {
    if (loggedFailure != null) {
      loggedFailure = null;
      LOG.info("PD is reachable again");
    }
  }

  private CompletableFuture<Round> queryKnown() {
    ResponseRound round = new ResponseRound(channels.size());
    Map<Endpoint, LoopChannel> requested = new LinkedHashMap<>(channels);
    round.waiting = requested.size();
    round.requestCount = requested.size();

    requested.forEach((endpoint, channel) -> {
      channel.channel().resetConnectBackoff();
      Futures.onComplete(
          requestMembers(channel, config.timeoutNanos(failedRounds)), (response, failure) -> {
            if (failure != null) {
              Status status = Status.fromThrowable(failure);
              round.failed(endpoint, factory.explain(status));
            } else {
              try {
                round.onResponse(endpoint, response);
              } catch (RuntimeException
                  | Error e) { // All requests to PD wait for the end of this round.
                round.failed(endpoint, "invalid response: " + e.getMessage());
              }
            }
          });
    });
    return round.result;
  }

  /** Collects the responses of one round. Confined to the loop. */
  private final class ResponseRound {
    private final CompletableFuture<Round> result = new CompletableFuture<>();
    private final StringJoiner failures = new StringJoiner("; ");
    private final Set<Endpoint> foreign = new HashSet<>();
    private final Set<Long> responded = new HashSet<>();
    private int requestCount;
    private int waiting;
    private @Nullable MembersResponse best;
    private @Nullable Endpoint candidate;

    ResponseRound(int waiting) {
      this.waiting = waiting;
    }

    void failed(Endpoint endpoint, String reason) {
      failures.add(endpoint + ": " + reason);
      oneLess();
    }

    void onResponse(Endpoint endpoint, MembersResponse response) {
      if (!closed && isMisdirected(endpoint, response)) {
        onMisdirected(endpoint);
      }
      long theirs = response.getEnvelope().getClusterId();
      long ours = identity.clusterId();
      if (ours != 0 && theirs != 0 && ours != theirs) {
        String what = "serves cluster " + String.format(Locale.ROOT, "%016x", theirs) + ", not "
            + String.format(Locale.ROOT, "%016x", ours);
        foreign.add(endpoint);
        failed(endpoint, what);
        return;
      }
      if (ours == 0 && theirs != 0) {
        identity = identity.inCluster(theirs);
      }
      responded.add(response.getMemberId());
      if (best == null || response.getTerm() >= best.getTerm()) {
        best = response;
        candidate = leaderOf(response);
      }
      oneLess();
    }

    private void oneLess() {
      waiting--;
      MembersResponse seen = best;
      if (seen != null
          && (waiting == 0
              || isMajority(seen)
              || (candidate != null && !candidate.equals(suspect)))) {
        result.complete(new Round(candidate, seen));
      } else if (waiting == 0 && isClusterReplaced()) {
        result.completeExceptionally(new PlacementException(
            PlacementError.Code.WRONG_CLUSTER,
            "no placement driver belongs to this cluster (" + failures
                + "): check the placement driver addresses"));
      } else if (waiting == 0) {
        result.completeExceptionally(new PlacementException(
            PlacementError.Code.UNAVAILABLE, "no placement driver responds (" + failures + ")"));
      }
    }

    /** A silent member must not delay the round. It can lead only with the vote of one of these. */
    private boolean isMajority(MembersResponse newest) {
      return 2
              * newest.getMembersList().stream()
                  .filter(member -> responded.contains(member.getMemberId()))
                  .count()
          > newest.getMembersCount();
    }

    /**
     * Returns whether another cluster has taken this one's place, given that no own member
     * responds. A single address may just have been reused while the other members are down.
     */
    private boolean isClusterReplaced() {
      return 2 * foreign.size() > requestCount || foreign.containsAll(config.endpoints());
    }
  }
}
