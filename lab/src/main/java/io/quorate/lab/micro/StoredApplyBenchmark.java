package io.quorate.lab.micro;

import io.quorate.bench.load.LoadCommand;
import io.quorate.bench.setup.ScratchDirectory;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.raft.storage.RaftDatabaseConfig;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Put;
import io.quorate.region.storage.ApplySession;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.SharedStore;
import io.quorate.region.storage.SharedStoreConfig;
import io.quorate.region.storage.StoreFamilies;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.rocksdb.WriteBatch;

/**
 * Measures how a replica applies a committed entry to a real database: the time per put in an entry
 * of 100 puts, without sync.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class StoredApplyBenchmark {
  private static final int KEYS = 100_000;
  private static final int PUTS = 100;
  private static final RegionDescriptor REGION = new RegionDescriptor(
      new RegionId(1), KeyRange.ALL, RegionEpoch.FIRST, List.of(Peer.voter(1, 1)));

  private final SplittableRandom random = new SplittableRandom(1);
  private final Bytes value = Bytes.wrap(new byte[256]);

  @SuppressWarnings("NullAway.Init")
  private ScratchDirectory directory;

  @SuppressWarnings("NullAway.Init")
  private RaftDatabase database;

  @SuppressWarnings("NullAway.Init")
  private SharedStore store;

  @SuppressWarnings("NullAway.Init")
  private RegionStore region;

  private long revision = 1;
  private long index = 1;

  @Setup
  public void fill() throws IOException {
    directory = new ScratchDirectory(Files.createTempDirectory("quorate-apply"));
    database =
        RaftDatabase.open(directory.path(), StoreFamilies.all(), RaftDatabaseConfig.defaults());
    store = SharedStore.on(database, new SharedStoreConfig(64 << 20));
    store.useNewestFormats(database);
    try (WriteBatch batch = new WriteBatch()) {
      store.create(batch, REGION, 1, 1);
      database.write(batch);
    }
    region = store.open(REGION.id());
    for (int key = 0; key < KEYS; key += PUTS) {
      List<LoggedCommand> puts = new ArrayList<>(PUTS);
      for (int i = key; i < key + PUTS; i++) {
        puts.add(put(i));
      }
      apply(puts);
    }
  }

  @Benchmark
  @OperationsPerInvocation(PUTS)
  public int apply() {
    List<LoggedCommand> puts = new ArrayList<>(PUTS);
    for (int i = 0; i < PUTS; i++) {
      puts.add(put(random.nextInt(KEYS)));
    }
    return apply(puts);
  }

  private int apply(List<LoggedCommand> puts) {
    try (ApplySession session = region.begin()) {
      int done =
          session.apply(++index, 1, LogCommands.of(RegionEpoch.FIRST, puts)).size();
      session.commit();
      return done;
    }
  }

  private LoggedCommand put(int key) {
    return new LoggedCommand(
        ++revision,
        RegionEpoch.FIRST.version(),
        IdempotencyKey.NONE,
        Put.of(LoadCommand.key(key), value));
  }

  @TearDown
  public void delete() throws IOException {
    store.close();
    database.close();
    directory.close();
  }
}
