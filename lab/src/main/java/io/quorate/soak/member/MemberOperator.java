package io.quorate.soak.member;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.quorate.client.ClientConfig;
import io.quorate.client.QuorateClient;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.ClusterGrpc;
import io.quorate.proto.etcd.Member;
import io.quorate.proto.etcd.MemberAddRequest;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.proto.etcd.MemberPromoteRequest;
import io.quorate.proto.etcd.MemberRemoveRequest;
import io.quorate.proto.etcd.MemberUpdateRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.soak.member.Disturbance.Kind;
import io.quorate.soak.member.Machines.Server;
import io.quorate.soak.time.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Changes the servers through etcd's member API, and begins each step as soon as all members pass
 * {@code /readyz}. It knows nothing of regions or placement drivers. One thread takes the steps;
 * another one may call {@link #killOneMore}. Blocks.
 */
final class MemberOperator {
  private static final int SERVERS = 3;
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

  /** No check of health can know of a stop in the same instant. */
  private static final Duration AFTER_STOP = Duration.ofSeconds(1);

  private static final String TOKEN = "etcd-cluster";

  /** The age from which a copy of a directory is recognized. */
  private static final Duration COPY_AGE = Duration.ofSeconds(15);

  /** How long a wrong member list or a closed port stays at least. */
  private static final Duration MISTAKE_TIME = Duration.ofSeconds(8);

  /** What the operator does with one server. */
  enum Step {
    RESTART,
    /**
     * Starts it with an empty disk, and with its old command line while that names another member.
     */
    REPLACE,
    /** Starts it with its disk at another address. */
    MOVE,
    ADD,
    REMOVE
  }

  /** What the operator does against the manual. */
  enum Mistake {
    /** Starts a server of another cluster that lists the members of this one. */
    OTHER_TOKEN,
    /** Starts a new member without adding it. */
    NO_MEMBER_ADD,
    /** Starts a copy of a running server at another address. */
    COPY,
    /** Starts a server without its disk, and later with it. */
    OLD_DISK,
    /** Puts back a copy of a disk after its server has run on. */
    OLDER_COPY,
    /**
     * Starts an added member as if the cluster were new. After its removal, starts it again with an
     * empty disk.
     */
    RETURN_AFTER_REMOVAL,
    /** Starts an empty disk under another name at the address of a member. */
    OTHER_NAME,
    /** Updates a running member to an address at which nothing runs. */
    WRONG_PEER_URL,
    /** Adds a member that never starts. */
    NEVER_STARTED,
    /** Closes the peer port of PD's leader for all others. */
    CLOSED_PEER_PORT,
    /** Closes the peer port of one server for another one. */
    CLOSED_LINK,
    /** Closes the client port of PD's leader. */
    CLOSED_CLIENT_PORT,
    /** Kills all servers at once. */
    KILL_ALL
  }

  private final Machines machines;
  private final EtcdEndpoints endpoints;
  private final Duration timeout;
  private final Map<String, Server> servers = new ConcurrentSkipListMap<>();

  /** Held from a check of health until the stop that it has allowed. */
  private final Lock stopping = new ReentrantLock(/* fair= */ true);

  /** The name of the server that the current step works on. */
  private volatile String busy = "";

  private volatile Disturbance disturbance = new Disturbance(Kind.ORDINARY, "the start");

  private final AtomicInteger kills = new AtomicInteger();

  private int added;
  private int removed;

  MemberOperator(Machines machines, EtcdEndpoints endpoints, Duration timeout) {
    this.machines = machines;
    this.endpoints = endpoints;
    this.timeout = timeout;
  }

  void createCluster(boolean old) {
    String all = IntStream.rangeClosed(1, SERVERS)
        .mapToObj(number -> name(number) + "=" + machines.peerUrl(number))
        .collect(Collectors.joining(","));
    while (added < SERVERS) {
      added++;
      start(new Server(name(added), added, all, /* existing= */ false, old));
    }
    awaitReady();
  }

  private static String name(int number) {
    return "server-" + number;
  }

  List<Server> servers() {
    return List.copyOf(servers.values());
  }

  List<Integer> addresses() {
    return servers().stream().map(Server::address).toList();
  }

  /** Returns the addresses of the servers that no step works on. */
  List<Integer> idleAddresses() {
    return idle().stream().map(Server::address).toList();
  }

  private List<Server> idle() {
    String working = busy;
    return servers().stream().filter(each -> !each.name().equals(working)).toList();
  }

  private static Server anyOf(List<Server> candidates, Random random) {
    return candidates.get(random.nextInt(candidates.size()));
  }

  Disturbance disturbance() {
    return disturbance;
  }

  /** Restarts a server with this version. No other one is killed meanwhile. */
  void upgrade(Server server) {
    busy = server.name();
    // The puts that have chosen this server arrive.
    Waits.pause(AFTER_STOP);
    stop(server, /* kill= */ false);
    start(new Server(
        server.name(),
        server.address(),
        server.initialCluster(),
        server.existing(),
        /* old= */ false));
    awaitReady();
    awaitRead(server.address());
    busy = "";
    Waits.pause(AFTER_STOP);
  }

  void take(Step step, Random random) {
    Server server = claim(step, random);
    switch (step) {
      case RESTART -> start(server);
      case REPLACE -> start(knowsAnotherMember(server) ? server : withCurrentMembers(server));
      case MOVE -> move(server);
      case ADD -> add(server, random.nextBoolean(), /* existing= */ true);
      case REMOVE -> remove(server);
    }
    busy = "";
  }

  /** Makes a mistake that the cluster must refuse or survive, and repairs it. */
  void make(Mistake mistake, Random random) {
    switch (mistake) {
      case OTHER_TOKEN ->
        expectRefusal(unannounced(random, /* existing= */ false), "staging", "token");
      case NO_MEMBER_ADD ->
        expectRefusal(unannounced(random, /* existing= */ true), TOKEN, "member add");
      case COPY -> startCopy(random);
      case OLD_DISK, OLDER_COPY -> bringBack(mistake, random);
      case RETURN_AFTER_REMOVAL -> returnAfterRemoval(random);
      case OTHER_NAME -> startUnderOtherName(random);
      case WRONG_PEER_URL -> updateWrongly(random);
      case NEVER_STARTED -> addWithoutStart(random);
      case CLOSED_PEER_PORT -> withoutKills(() -> closePeerPort(leader(), any -> true));
      case CLOSED_LINK -> withoutKills(() -> closeLink(random));
      case CLOSED_CLIENT_PORT -> withoutKills(() -> closeClientPort(random));
      case KILL_ALL -> withoutKills(this::killAll);
    }
    busy = "";
  }

  private void startUnderOtherName(Random random) {
    Server server = claim(Step.RESTART, random);
    expectRefusal(
        new Server(
            "stranger",
            server.address(),
            initialCluster("").replace(server.name() + "=", "stranger="),
            /* existing= */ true,
            /* old= */ false),
        TOKEN,
        "another member has this peer URL");
    start(server);
  }

  private void updateWrongly(Random random) {
    Server server = anyOf(servers(), random);
    // It must not be killed: its next start would correct the URL.
    withoutKills(() -> busy = server.name());
    long id = memberAt(server.address()).orElseThrow().getID();
    update(id, freeAddress());
    Waits.pause(MISTAKE_TIME);
    update(id, server.address());
  }

  private void addWithoutStart(Random random) {
    Server server = claim(Step.ADD, random);
    addMember(server, random.nextBoolean());
    Waits.pause(MISTAKE_TIME);
    removeMember(server);
  }

  /** Runs a step that is itself the one failure that the cluster must survive. */
  private void withoutKills(Runnable step) {
    awaitReadyDuringKills();
    stopping.lock();
    try {
      awaitReady();
      step.run();
      awaitReady();
    } finally {
      machines.openPorts();
      disturbance = new Disturbance(Kind.ORDINARY, disturbance.text());
      stopping.unlock();
    }
  }

  private void closeLink(Random random) {
    List<Server> pair = new ArrayList<>(servers());
    Collections.shuffle(pair, random);
    closePeerPort(pair.get(0), pair.get(1).name()::equals);
  }

  /** The other servers must reach the leaders of PD and of all regions while the port is closed. */
  private void closePeerPort(Server target, Predicate<String> callers) {
    disturbance =
        new Disturbance(Kind.CLOSED_PEER_PORT, "closing the peer port of " + target.name());
    machines.closePeerPort(target.address(), callers);
    Waits.pause(MISTAKE_TIME);
    addresses().stream().filter(address -> address != target.address()).forEach(this::awaitRead);
    machines.openPorts();
  }

  /** Waits until a server serves a linearizable read of all regions. */
  private void awaitRead(int address) {
    ByteString first = ByteString.copyFrom(new byte[1]);
    RangeRequest all =
        RangeRequest.newBuilder().setKey(first).setRangeEnd(first).setLimit(1).build();
    EtcdEndpoints.retry(() -> endpoints.kv(address, CALL_TIMEOUT).range(all), timeout);
  }

  /** A client of the SDK that knows one other server must reach all leaders. */
  private void closeClientPort(Random random) {
    Server target = leader();
    Server known = anyOf(servers().stream().filter(each -> !each.equals(target)).toList(), random);
    disturbance = new Disturbance(Kind.ORDINARY, "closing the client port of " + target.name());
    machines.closeClientPort(target.address());
    try (QuorateClient client = QuorateClient.open(
        machines.behindFirewall(ClientConfig.of(machines.clientAddress(known.address()))))) {
      Waits.retry(() -> client.count(KeyRange.ALL).join(), timeout);
    }
    machines.openPorts();
  }

  private void killAll() {
    disturbance = new Disturbance(Kind.ALL_SERVERS_DOWN, "the kill of all servers");
    servers().parallelStream().forEach(server -> machines.stop(server, /* kill= */ true));
    servers().forEach(machines::start);
  }

  private Server leader() {
    return EtcdEndpoints.retry(
        () -> {
          long id = endpoints.leader(addresses().get(0));
          return servers().stream()
              .filter(server -> memberAt(server.address()).orElseThrow().getID() == id)
              .findFirst()
              .orElseThrow(Status.UNAVAILABLE.withDescription("no leader")::asRuntimeException);
        },
        timeout);
  }

  private Server unannounced(Random random, boolean existing) {
    Server server = claim(Step.ADD, random);
    return new Server(
        server.name(),
        server.address(),
        initialCluster("") + "," + server.name() + "=" + machines.peerUrl(server.address()),
        existing,
        /* old= */ false);
  }

  private void startCopy(Random random) {
    Server target = claim(Step.ADD, random);
    stopping.lock();
    try {
      // A copy that starts while its original is down is a move.
      awaitReady();
      Server original = anyOf(servers(), random);
      busy = original.name();
      machines.copyToSpare(original);
    } finally {
      stopping.unlock();
    }
    expectRefusal(
        new Server(
            busy,
            target.address(),
            busy + "=" + machines.peerUrl(target.address()),
            /* existing= */ true,
            /* old= */ false),
        TOKEN,
        "copy");
  }

  private void bringBack(Mistake mistake, Random random) {
    Server server = withCurrentMembers(claim(Step.RESTART, random));
    machines.copyToSpare(server);
    if (mistake == Mistake.OLD_DISK) {
      machines.wipe(server);
    }
    start(server);
    awaitReadyDuringKills();
    Waits.pause(COPY_AGE);
    stopping.lock();
    try {
      awaitReady();
      stop(server, /* kill= */ true);
    } finally {
      stopping.unlock();
    }
    expectRefusal(server, TOKEN, mistake == Mistake.OLD_DISK ? "replaced this one" : "is a copy");
    start(server);
  }

  private void returnAfterRemoval(Random random) {
    Server server = claim(Step.ADD, random);
    add(server, /* learner= */ false, /* existing= */ false);
    Server started = Objects.requireNonNull(servers.get(server.name()));
    awaitReadyDuringKills();
    stopping.lock();
    try {
      awaitReady();
      if (!runsPlacementDriver(server)) {
        throw new IllegalStateException(server.name() + " is a voter without a placement driver");
      }
      removeMember(server);
    } finally {
      stopping.unlock();
    }
    remove(server);
    expectRefusal(started, TOKEN, "permanently removed");
  }

  private boolean runsPlacementDriver(Server server) {
    try (QuorateClient client = QuorateClient.connect(machines.clientAddress(server.address()))) {
      return client.placement().members().join().getMembersList().stream()
          .anyMatch(
              member -> machines.peerUrl(server.address()).endsWith("//" + member.getAddress()));
    }
  }

  private void expectRefusal(Server server, String token, String words) {
    Optional<String> last = machines.runOnSpare(server, token, timeout);
    if (last.filter(line -> line.contains(words)).isEmpty()) {
      throw new IllegalStateException(
          server + " was not refused with '" + words + "': " + last.orElse("it went on running"));
    }
  }

  private void removeMember(Server server) {
    change(cluster -> memberAt(server.address())
        .ifPresent(member -> cluster.memberRemove(
            MemberRemoveRequest.newBuilder().setID(member.getID()).build())));
  }

  /** Waits until all members are ready, chooses a server, and takes it out of service. */
  private Server claim(Step step, Random random) {
    awaitReadyDuringKills();
    stopping.lock();
    try {
      awaitReady();
      Server server = step == Step.ADD
          ? new Server(name(++added), freeAddress(), "", /* existing= */ true, /* old= */ false)
          : anyOf(servers(), random);
      busy = server.name();
      // Every second removal is that of a dead server.
      boolean dead = step == Step.REPLACE || (step == Step.REMOVE && removed++ % 2 == 0);
      if (dead || (step != Step.ADD && step != Step.REMOVE)) {
        stop(server, dead);
      }
      if (step == Step.REPLACE) {
        machines.wipe(server);
      } else if (step == Step.REMOVE) {
        removeMember(server);
      }
      return server;
    } finally {
      stopping.unlock();
    }
  }

  /**
   * Kills a server that no step works on, if it reports that the cluster survives this, and starts
   * it again.
   */
  boolean killOneMore(Random random, Duration down) {
    Server server;
    stopping.lock();
    try {
      server = anyOf(idle(), random);
      if (!endpoints.passes(server.address(), "/can-stop")) {
        return false;
      }
      kills.incrementAndGet();
      stop(server, /* kill= */ true);
    } finally {
      stopping.unlock();
    }
    Waits.pause(down);
    machines.start(server);
    return true;
  }

  /**
   * Without its disk, a server finds the cluster only through the addresses of its command line.
   */
  private boolean knowsAnotherMember(Server server) {
    return addresses().stream()
        .filter(address -> address != server.address())
        .map(machines::peerUrl)
        .anyMatch(server.initialCluster()::contains);
  }

  private Server withCurrentMembers(Server server) {
    return new Server(
        server.name(),
        server.address(),
        initialCluster(server.name()),
        /* existing= */ true,
        /* old= */ false);
  }

  private void move(Server server) {
    int address = freeAddress();
    update(memberAt(server.address()).orElseThrow().getID(), address);
    start(new Server(
        server.name(),
        address,
        initialCluster(server.name()),
        /* existing= */ true,
        /* old= */ false));
  }

  private void update(long id, int address) {
    change(cluster -> cluster.memberUpdate(MemberUpdateRequest.newBuilder()
        .setID(id)
        .addPeerURLs(machines.peerUrl(address))
        .build()));
  }

  private void addMember(Server server, boolean learner) {
    change(cluster -> {
      if (memberAt(server.address()).isEmpty()) {
        cluster.memberAdd(MemberAddRequest.newBuilder()
            .addPeerURLs(machines.peerUrl(server.address()))
            .setIsLearner(learner)
            .build());
      }
    });
  }

  private void add(Server server, boolean learner, boolean existing) {
    addMember(server, learner);
    start(new Server(
        server.name(),
        server.address(),
        initialCluster(server.name()),
        existing,
        /* old= */ false));
    change(cluster -> memberAt(server.address())
        .filter(Member::getIsLearner)
        .ifPresent(member -> cluster.memberPromote(
            MemberPromoteRequest.newBuilder().setID(member.getID()).build())));
  }

  /** The member list no longer has the server, so its machine is switched off at once. */
  private void remove(Server server) {
    servers.remove(server.name());
    machines.stop(server, /* kill= */ true);
    machines.wipe(server);
  }

  private void start(Server server) {
    machines.start(server);
    servers.put(server.name(), server);
  }

  private void stop(Server server, boolean kill) {
    disturbance =
        new Disturbance(Kind.ORDINARY, (kill ? "the kill of " : "the stop of ") + server.name());
    machines.stop(server, kill);
    Waits.pause(AFTER_STOP);
  }

  void awaitReady() {
    if (!becomesReady()) {
      throw notReady();
    }
  }

  /**
   * Waits without the lock. One kill after the other can keep some server down all the time; then
   * only a wait with the lock can judge.
   */
  private void awaitReadyDuringKills() {
    int before = kills.get();
    if (!becomesReady() && kills.get() == before) {
      throw notReady();
    }
  }

  private boolean becomesReady() {
    return Waits.untilConfirmed(() -> unready().isEmpty(), timeout);
  }

  private IllegalStateException notReady() {
    return new IllegalStateException(unready() + " did not become ready within " + timeout);
  }

  private List<String> unready() {
    return servers().stream()
        .filter(server -> !endpoints.passes(server.address(), "/readyz"))
        .map(Server::name)
        .toList();
  }

  /** Returns the names in etcd's member list. */
  List<String> memberNames() {
    return members().stream().map(Member::getName).sorted().toList();
  }

  private int freeAddress() {
    return IntStream.rangeClosed(1, Machines.ADDRESSES)
        .filter(address -> !addresses().contains(address))
        .findFirst()
        .orElseThrow();
  }

  private String initialCluster(String unstarted) {
    return members().stream()
        .map(member -> (member.getName().isEmpty() ? unstarted : member.getName()) + "="
            + member.getPeerURLs(0))
        .collect(Collectors.joining(","));
  }

  private Optional<Member> memberAt(int address) {
    return members().stream()
        .filter(member -> member.getPeerURLs(0).equals(machines.peerUrl(address)))
        .findFirst();
  }

  /** Another list may be outdated while PD has no leader. */
  private List<Member> members() {
    MemberListRequest request =
        MemberListRequest.newBuilder().setLinearizable(true).build();
    return EtcdEndpoints.retry(() -> anyMember().memberList(request), timeout).getMembersList();
  }

  /** Repeats a change until it succeeds, as kubeadm does. */
  private void change(Consumer<ClusterGrpc.ClusterBlockingStub> call) {
    EtcdEndpoints.retry(
        () -> {
          call.accept(anyMember());
          return true;
        },
        timeout);
  }

  private ClusterGrpc.ClusterBlockingStub anyMember() {
    List<Integer> all = addresses();
    return endpoints.cluster(
        all.get(ThreadLocalRandom.current().nextInt(all.size())), CALL_TIMEOUT);
  }
}
