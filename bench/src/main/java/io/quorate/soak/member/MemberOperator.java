package io.quorate.soak.member;

import io.quorate.proto.etcd.ClusterGrpc;
import io.quorate.proto.etcd.Member;
import io.quorate.proto.etcd.MemberAddRequest;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.proto.etcd.MemberPromoteRequest;
import io.quorate.proto.etcd.MemberRemoveRequest;
import io.quorate.proto.etcd.MemberUpdateRequest;
import io.quorate.soak.member.Machines.Server;
import io.quorate.soak.time.Waits;
import java.time.Duration;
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

  /** What the operator does with one server. */
  enum Step {
    RESTART,
    UPGRADE,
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
    RETURN_AFTER_REMOVAL
  }

  private final Machines machines;
  private final EtcdEndpoints endpoints;
  private final Duration timeout;
  private final Map<String, Server> servers = new ConcurrentSkipListMap<>();

  /** Held from a check of health until the stop that it has allowed. */
  private final Lock stopping = new ReentrantLock(/* fair= */ true);

  /** The name of the server that the current step works on. */
  private volatile String busy = "";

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

  void take(Step step, Random random) {
    Server server = claim(step, random);
    switch (step) {
      case RESTART -> start(server);
      case REPLACE -> start(knowsAnotherMember(server) ? server : withCurrentMembers(server));
      case UPGRADE ->
        start(new Server(
            server.name(), server.address(), server.initialCluster(), server.existing(), false));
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
    }
    busy = "";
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
      Server original = servers().get(random.nextInt(servers.size()));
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
      if (endpoints
          .read(server.address(), "/metrics")
          .filter(text -> text.contains("quorate_pd_"))
          .isEmpty()) {
        throw new IllegalStateException(server.name() + " is a voter without a placement driver");
      }
      removeMember(server);
    } finally {
      stopping.unlock();
    }
    remove(server);
    expectRefusal(started, TOKEN, "permanently removed");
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
      List<Server> candidates = servers().stream()
          .filter(server -> step != Step.UPGRADE || server.old())
          .toList();
      Server server = step == Step.ADD
          ? new Server(name(++added), freeAddress(), "", /* existing= */ true, /* old= */ false)
          : candidates.get(random.nextInt(candidates.size()));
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
      List<Server> idle =
          servers().stream().filter(each -> !each.name().equals(busy)).toList();
      server = idle.get(random.nextInt(idle.size()));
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
    long id = memberAt(server.address()).orElseThrow().getID();
    change(cluster -> cluster.memberUpdate(MemberUpdateRequest.newBuilder()
        .setID(id)
        .addPeerURLs(machines.peerUrl(address))
        .build()));
    start(new Server(
        server.name(),
        address,
        initialCluster(server.name()),
        /* existing= */ true,
        /* old= */ false));
  }

  private void add(Server server, boolean learner, boolean existing) {
    change(cluster -> {
      if (memberAt(server.address()).isEmpty()) {
        cluster.memberAdd(MemberAddRequest.newBuilder()
            .addPeerURLs(machines.peerUrl(server.address()))
            .setIsLearner(learner)
            .build());
      }
    });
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

  private List<Member> members() {
    return EtcdEndpoints.retry(
            () -> anyMember().memberList(MemberListRequest.getDefaultInstance()), timeout)
        .getMembersList();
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
