package io.quorate.region.replica;

import io.quorate.file.Directories;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.storage.RaftDatabaseConfig;
import io.quorate.region.storage.FeatureLevels;
import io.quorate.region.storage.LayoutLimits;
import io.quorate.region.storage.RandomLog;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.SharedStoreConfig;
import io.quorate.region.storage.TestStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.rocksdb.RocksDBException;

/** The stores, logs and leaders of one run of a {@link MoveSimulation}. Not thread-safe. */
final class MoveCluster implements AutoCloseable {
  static final int REPLICAS = 3;
  private static final int STORES = 4;

  final Random random;
  final RandomLog commands;
  final Set<MoveEvent> events = EnumSet.noneOf(MoveEvent.class);
  final List<String> trace = new ArrayList<>();
  boolean faulty = true;

  private final Path directory;
  private final TestStore reference;
  private final List<SimStore> stores = new ArrayList<>();

  /** Includes the logs of merged regions, whose replicas may still exist. */
  private final Map<RegionId, ModelLog> logs = new TreeMap<>();

  private final Map<ModelLog, SimReplica> leaders = new HashMap<>();
  private long lastId = 10;

  MoveCluster(long seed, Path directory) {
    this.random = new Random(new SplittableRandom(seed).nextLong());
    this.directory = directory;
    this.reference = new TestStore(newDirectory(), new SharedStoreConfig(0));
    List<Peer> peers = LongStream.rangeClosed(1, REPLICAS)
        .mapToObj(store -> Peer.voter(store, newId()))
        .toList();
    RegionDescriptor first =
        new RegionDescriptor(new RegionId(newId()), KeyRange.ALL, RegionEpoch.FIRST, peers);
    RegionStore whole = reference.create(first);
    this.commands = new RandomLog(random, whole);
    add(new ModelLog(whole, commands.keys()));
    for (int id = 1; id <= STORES; id++) {
      TestStore disk = new TestStore(newDirectory(), drawConfig(), FeatureLevels.of(seed));
      stores.add(new SimStore(this, new StoreId(id), disk));
    }
    stores.subList(0, REPLICAS).forEach(store -> store.create(first));
  }

  /** A server logs the writes of apply while they are few, and bypasses the log under load. */
  private SharedStoreConfig drawConfig() {
    return SharedStoreConfig.defaults()
        .withLayout(random.nextInt(4) == 0 ? LayoutLimits.DEFAULT : TestStore.SMALL_LIMITS)
        .withApplyBytes(random.nextBoolean() ? 1_000 : 1 << 20)
        .withDatabase(RaftDatabaseConfig.defaults()
            .withWalBypassAfterBytes(random.nextBoolean() ? 0 : 1 << 30));
  }

  long newId() {
    return ++lastId;
  }

  Path newDirectory() {
    try {
      return Files.createTempDirectory(directory, "run");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  boolean fault(double probability) {
    return faulty && random.nextDouble() < probability;
  }

  void record(MoveEvent event, Object subject) {
    events.add(event);
    trace.add(event + " " + subject);
  }

  List<SimStore> stores() {
    return List.copyOf(stores);
  }

  SimStore storeOf(ReplicaId replica) {
    return stores.get((int) replica.store() - 1);
  }

  void add(ModelLog log) {
    logs.put(log.descriptor().id(), log);
  }

  ModelLog log(RegionId region) {
    return Objects.requireNonNull(logs.get(region));
  }

  /** Returns the logs of the regions that exist. */
  List<ModelLog> logs() {
    return logs.values().stream().filter(log -> !log.reference.isOver()).toList();
  }

  Optional<SimReplica> replica(ModelLog log, ReplicaId id) {
    return storeOf(id).replica(log.descriptor().id()).filter(found -> found.id().equals(id));
  }

  /** Returns the members of a region that exist on their stores. */
  List<SimReplica> replicas(ModelLog log) {
    return log.members().stream().flatMap(id -> replica(log, id).stream()).toList();
  }

  boolean isCaughtUp(ModelLog log) {
    return replicas(log).stream().filter(SimReplica::isCaughtUp).count()
        == log.members().size();
  }

  Optional<SimReplica> leader(ModelLog log) {
    return Optional.ofNullable(leaders.get(log))
        .filter(leader -> leader.data().isPresent() && !log.reference.isOver());
  }

  /** Elects any voter that can have the whole log. */
  void elect(ModelLog log) {
    List<SimReplica> candidates = replicas(log).stream()
        .filter(
            replica -> replica.canFollow() && log.members(PeerRole.VOTER).contains(replica.id()))
        .toList();
    if (!candidates.isEmpty()) {
      leader(log).ifPresent(former -> former.machine.onLeadershipLost(log.term));
      SimReplica elected = any(candidates);
      record(MoveEvent.ELECTION, elected);
      log.term++;
      elected.catchUp();
      elected.machine.onLeading(log.term);
      leaders.put(log, elected);
    }
  }

  /** Kills a store, and starts it on the files that it leaves. */
  void crash(SimStore store) {
    boolean downloads = store.replicas().stream().anyMatch(SimReplica::isDownloading);
    record(downloads ? MoveEvent.CRASH_DURING_DOWNLOAD : MoveEvent.CRASH, "store=" + store.self());
    int place = stores.indexOf(store);
    stores.remove(place).kill();
    try (TestStore killed = store.disk) {
      stores.add(
          place,
          new SimStore(this, store.self(), killed.afterKill(newDirectory().resolve("image"))));
    } catch (IOException | RocksDBException e) {
      throw new AssertionError(e);
    }
    Directories.delete(store.disk.database().directory());
    stores.get(place).startAll();
  }

  @Override
  public void close() {
    stores.forEach(SimStore::kill);
    stores.forEach(store -> store.disk.close());
    reference.close();
  }
}
