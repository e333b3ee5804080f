package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionEpoch;
import io.quorate.proto.WatchEvent;
import io.quorate.proto.WatchResponse;
import io.quorate.raft.LogEntry;
import io.quorate.region.command.Command;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.MergeStep;
import io.quorate.region.command.Put;
import io.quorate.region.command.codec.LogCodec;
import io.quorate.region.command.txn.Prewrite;
import io.quorate.region.command.txn.PrimaryTxnCommand;
import io.quorate.region.merge.MergeListener;
import io.quorate.region.order.ResolvedRevision;
import io.quorate.region.storage.ApplySession;
import io.quorate.region.storage.EntryApplier;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.SharedStoreConfig;
import io.quorate.region.storage.TestStore;
import io.quorate.region.transaction.LockHolder;
import io.quorate.region.transaction.ReadWriteSet;
import io.quorate.region.transaction.TxnId;
import io.quorate.region.transaction.WriteLock;
import io.quorate.region.watch.WatchConnection;
import io.quorate.region.watch.WatchFactory;
import io.quorate.region.watch.WatchLimits;
import io.quorate.region.watch.WatchSink;
import io.quorate.region.watch.WatchSpec;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Serves a watcher in the middle of an apply, as a watch thread may. */
class WatchDuringApplyTest {
  private static final Bytes BORDER = Bytes.utf8("m");
  private static final Bytes LOCKED = Bytes.utf8("locked");
  private static final TxnId TXN = new TxnId(1, 1);
  private static final Prewrite PREWRITE = new Prewrite(
      new LockHolder(TXN, 10, LOCKED, 1000),
      new ReadWriteSet(
          List.of(new ReadWriteSet.Write(LOCKED, new WriteLock.Intent(0, false, 0, LOCKED))),
          List.of()),
      List.of());

  @TempDir
  Path directory;

  private final WatchFactory watches =
      new WatchFactory(WatchLimits.defaults(), new SimpleMeterRegistry());
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final List<WatchResponse> responses = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void watcherDoesNotPassALockOfTheSameWrite(boolean live) throws InvalidProtocolBufferException {
    try (TestStore disk = new TestStore(directory, SharedStoreConfig.defaults())) {
      RegionStore store = disk.create(1, KeyRange.ALL);
      RegionStateMachine machine = machine(store);
      watch(machine);
      if (live) {
        serve();
      }

      // A follower applies together what its leader has applied before and after revision 20.
      apply(
          machine,
          store,
          List.of(entry(store, 2, 0, PREWRITE), entry(store, 3, 30, Put.of(BORDER, BORDER))));
      serve();
      assertThat(responses).allMatch(response -> response.getResolved() < 20);

      machine.apply(
          List.of(entry(store, 4, 0, new PrimaryTxnCommand.Commit(TXN, LOCKED, 20, List.of()))));
      serve();
      assertThat(revisions()).containsExactly(20L, 30L);
    }
  }

  @Test
  void progressRequestGetsAResponseDuringTheFirstWriteOfARegion() {
    try (TestStore disk = new TestStore(directory, SharedStoreConfig.defaults())) {
      RegionStore store = disk.create(1, KeyRange.ALL);
      RegionStateMachine machine = machine(store);
      watch(machine).progress(1);
      serve();
      responses.clear();
      machine
          .watchers()
          .resolved(new ResolvedRevision(store.descriptor().epoch().version(), 5, 1, 0));

      apply(
          machine,
          store,
          List.of(entry(store, 2, 0, PREWRITE), entry(store, 3, 30, Put.of(BORDER, BORDER))));
      serve();

      assertThat(responses)
          .singleElement()
          .satisfies(response -> assertThat(response.getResolved()).isBetween(1L, 10L));
    }
  }

  @Test
  void mergedRangeIsRefusedUntilTheHubKnowsItsLocks() {
    try (TestStore disk = new TestStore(directory, SharedStoreConfig.defaults())) {
      RegionStore left = disk.create(1, KeyRange.of(Bytes.EMPTY, BORDER));
      RegionStore right = disk.create(2, KeyRange.of(BORDER, Bytes.EMPTY));
      RegionStateMachine machine = machine(left);
      left.changes()
          .merge(2, 1, new MergeStep.Prepare(left.descriptor().epoch(), right.descriptor()));
      right
          .changes()
          .merge(
              2,
              1,
              new MergeStep.Freeze(right.descriptor().epoch(), left.descriptor().id(), 2));
      left.changes().merge(3, 1, new MergeStep.Commit(2));
      assertThat(left.descriptor().range()).isEqualTo(KeyRange.ALL);

      watch(machine);
      assertThat(machine.watchers().isWatched()).isFalse();

      machine.apply(List.of(entry(left, 4, 30, Put.of(BORDER, BORDER))));
      watch(machine);
      assertThat(machine.watchers().isWatched()).isTrue();
    }
  }

  private RegionStateMachine machine(RegionStore store) {
    return new RegionStateMachine(
        store,
        new RegionStateMachine.Parts(
            NoSplitListener.INSTANCE, MergeListener.NONE, Runnable::run, watches));
  }

  /** Applies the entries, and serves the watchers between the events and the locks of the write. */
  private void apply(RegionStateMachine machine, RegionStore store, List<LogEntry> entries) {
    EntryApplier.Listener listener = machine.applyListener();
    new EntryApplier(store, store.applyBytes(), new EntryApplier.Listener() {
          @Override
          public void onVisible(ApplySession session) {
            listener.onVisible(session);
            serve();
          }

          @Override
          public void onApplied(ApplySession session) {
            listener.onApplied(session);
          }
        })
        .apply(entries, Long.MAX_VALUE);
  }

  private static LogEntry entry(RegionStore store, long index, long revision, Command command) {
    RegionEpoch epoch = store.descriptor().epoch();
    LoggedCommand logged =
        new LoggedCommand(revision, epoch.version(), IdempotencyKey.NONE, command);
    return new LogEntry(
        index, 1, Bytes.wrap(LogCodec.encode(LogCommands.of(epoch, List.of(logged)))));
  }

  private WatchConnection watch(RegionStateMachine machine) {
    WatchSink sink = new WatchSink() {
      @Override
      public boolean ready() {
        return true;
      }

      @Override
      public void send(WatchResponse response) {
        responses.add(response);
      }

      @Override
      public void flush() {}
    };
    WatchConnection connection = watches.connect(
        sink, tasks::add, () -> 0, watch -> watch.admit(machine.watchers(), () -> {}));
    connection.create(
        new WatchSpec(1, KeyRange.ALL, 1, false, false, false, false),
        machine.descriptor().id(),
        machine.descriptor().epoch().version());
    return connection;
  }

  private void serve() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  private List<Long> revisions() throws InvalidProtocolBufferException {
    List<Long> revisions = new ArrayList<>();
    for (WatchResponse response : responses) {
      for (ByteString event : response.getEventsList()) {
        revisions.add(WatchEvent.parseFrom(event).getKv().getModRevision());
      }
    }
    return revisions;
  }
}
