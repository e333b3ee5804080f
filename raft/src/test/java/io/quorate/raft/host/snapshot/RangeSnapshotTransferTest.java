package io.quorate.raft.host.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.Envelope;
import io.quorate.proto.SnapshotFetch;
import io.quorate.proto.SnapshotPiece;
import io.quorate.raft.GroupId;
import io.quorate.raft.Membership;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.host.RangeSnapshots;
import io.quorate.raft.host.SnapshotConfig;
import io.quorate.raft.storage.PeerIds;
import io.quorate.raft.storage.SnapshotMetadata;
import io.quorate.raft.transport.SnapshotOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.WriteBatch;

/** Tests the sending side: which snapshots are offered, and when they are closed. */
class RangeSnapshotTransferTest {
  private static final GroupId GROUP = new GroupId(7);
  private static final PeerIds PEERS = new PeerIds(1);
  private static final SnapshotMetadata METADATA = new SnapshotMetadata(
      5,
      2,
      Membership.ofVoters(List.of(new ReplicaId(1, 11), new ReplicaId(2, 12))),
      Optional.empty());

  @TempDir
  Path directory;

  /** A state machine whose first snapshots fail. */
  private static final class Machine implements RangeSnapshots {
    private int failures;
    private int pinned;
    private int closed;
    private boolean suffices = true;
    private Runnable onClose = () -> {};

    @Override
    public Pinned pin() {
      pinned++;
      return new Pinned() {
        @Override
        public long index() {
          return 5;
        }

        @Override
        public long term() {
          return 2;
        }

        @Override
        public byte[] description() {
          return new byte[] {1};
        }

        @Override
        public void write(Path files) throws IOException {
          Files.write(files.resolve("data-0001.sst"), new byte[] {1, 2, 3});
          if (failures-- > 0) {
            throw new IOException("disk full");
          }
        }

        @Override
        public void close() {
          closed++;
          onClose.run();
        }
      };
    }

    @Override
    public boolean suffices(byte[] description) {
      return suffices;
    }

    @Override
    public Optional<String> refusal(byte[] description) {
      return Optional.empty();
    }

    @Override
    public void abandon() {}

    @Override
    public void install(
        Path files, long index, long term, byte[] description, Consumer<WriteBatch> raftState) {}
  }

  private static class Output implements SnapshotOutput {
    private final List<SnapshotPiece> pieces = new ArrayList<>();
    private String end = "";

    @Override
    public void send(SnapshotPiece piece) {
      pieces.add(piece);
    }

    @Override
    public void end() {
      end = "whole";
    }

    @Override
    public void refuse(String reason) {
      end = reason;
    }
  }

  @Test
  void oneThatCouldNotBeWrittenIsFollowedByAnother() {
    Machine machine = new Machine();
    machine.failures = 1;
    RangeSnapshotTransfer exchange = transfer(SnapshotConfig.defaults());
    String first = offer(exchange, machine);
    assertThat(fetch(exchange, first).end).contains("disk full");

    String second = offer(exchange, machine);
    assertThat(second).isNotEqualTo(first);
    Output sent = fetch(exchange, second);
    assertThat(sent.end).isEqualTo("whole");
    assertThat(sent.pieces).hasSize(3);
    assertThat(offer(exchange, machine)).isEqualTo(second);

    exchange.withdraw(GROUP);
    assertThat(machine.pinned).isEqualTo(2);
    assertThat(machine.closed).isEqualTo(2);
  }

  @Test
  void offerThatWasNeverFetchedEndsWithItsLastRequest() {
    Machine machine = new Machine();
    RangeSnapshotTransfer exchange = transfer(SnapshotConfig.defaults());
    RangeReader first = exchange.offer(GROUP, machine, PEERS, METADATA, pinned -> METADATA, 1);
    RangeReader second = exchange.offer(GROUP, machine, PEERS, METADATA, pinned -> METADATA, 1);

    first.close();
    first.close();
    assertThat(machine.closed).isZero();
    second.close();
    assertThat(machine.closed).isEqualTo(1);
  }

  @Test
  void deliveredOfferEndsWhenItsReceiverHasInstalledIt() {
    Machine machine = new Machine();
    RangeSnapshotTransfer exchange = transfer(SnapshotConfig.defaults());
    try (RangeReader request =
        exchange.offer(GROUP, machine, PEERS, METADATA, pinned -> METADATA, 1)) {
      fetch(exchange, request.generateURIForCopy());
    }

    assertThat(exchange.delivered()).containsExactly(GROUP);
    exchange.onReplicated(GROUP, 4);
    exchange.expire();
    assertThat(exchange.held(GROUP)).contains(5L);
    exchange.onReplicated(GROUP, 5);
    exchange.expire();
    assertThat(machine.closed).isEqualTo(1);
    assertThat(exchange.held(GROUP)).isEmpty();
  }

  @Test
  void oneThatIsOfNoUseToANewMemberIsFollowedByAnother() {
    Machine machine = new Machine();
    RangeSnapshotTransfer exchange = transfer(SnapshotConfig.defaults());
    String first = offer(exchange, machine);
    assertThat(fetch(exchange, first).end).isEqualTo("whole");
    machine.suffices = false;

    String second = offer(exchange, machine);
    assertThat(second).isNotEqualTo(first);
    assertThat(machine.closed).isEqualTo(1);
    assertThat(fetch(exchange, first).end).contains("no longer available; request a new one");
  }

  @Test
  void snapshotBeingFetchedKeepsItsSlotAndANewMemberRetries() {
    Machine machine = new Machine();
    List<String> meanwhile = new ArrayList<>();
    RangeSnapshotTransfer exchange = transfer(SnapshotConfig.defaults());
    String first = offer(exchange, machine);
    Output out = new Output() {
      @Override
      public void send(SnapshotPiece piece) {
        super.send(piece);
        machine.suffices = false;
        meanwhile.add(offer(exchange, machine));
      }
    };
    fetch(exchange, GROUP, first, out);
    assertThat(out.end).isEqualTo("whole");
    assertThat(meanwhile).isNotEmpty().allSatisfy(uri -> {
      assertThat(uri).isNotEqualTo(first);
      assertThat(fetch(exchange, uri).end).contains("no longer available; request a new one");
    });
    assertThat(machine.pinned).isEqualTo(1);
    offer(exchange, machine);
    assertThat(machine.pinned).isEqualTo(2);
  }

  @Test
  void otherGroupsGoOnWhileFilesAreDeleted() {
    Machine machine = new Machine();
    SnapshotConfig defaults = SnapshotConfig.defaults();
    RangeSnapshotTransfer exchange = transfer(new SnapshotConfig(
        4,
        4,
        defaults.bytesPerSecond(),
        defaults.pieceBytes(),
        Duration.ZERO,
        defaults.installTimeout()));
    offer(exchange, machine);
    List<Boolean> free = new ArrayList<>();
    machine.onClose = () -> free.add(isFree(exchange));
    exchange.expire();
    assertThat(free).as("the lock is free while a snapshot is deleted").containsExactly(true);
  }

  @Test
  void offersToAStoreThatIsDownDoNotDelayOtherSnapshots() {
    Machine machine = new Machine();
    RangeSnapshotTransfer exchange = transfer(SnapshotConfig.defaults());
    for (long group = 100; group < 200; group++) {
      offer(exchange, new GroupId(group), machine);
    }

    assertThat(fetch(exchange, offer(exchange, machine)).end).isEqualTo("whole");
  }

  @Test
  void newSnapshotsEvictTheFilesOfSentOnes() throws IOException {
    Machine machine = new Machine();
    RangeSnapshotTransfer exchange = transfer(SnapshotConfig.defaults());
    String first = offer(exchange, machine);
    fetch(exchange, first);

    for (long group = 100; group < 200; group++) {
      Output out = new Output();
      fetch(exchange, new GroupId(group), offer(exchange, new GroupId(group), machine), out);
      assertThat(out.end).as("group %d", group).isEqualTo("whole");
    }

    try (Stream<Path> written = Files.list(directory.resolve("out"))) {
      assertThat(written).hasSize(2 * SnapshotConfig.defaults().maxSending());
    }
    assertThat(exchange.held(GROUP)).as("its receiver still needs the log").contains(5L);
    assertThat(fetch(exchange, first).end).contains("no longer available; request a new one");
    assertThat(fetch(exchange, offer(exchange, machine)).end).isEqualTo("whole");
  }

  @Test
  void noFilesAreWrittenForAStoreThatIsNoMemberInTheSnapshot() {
    Machine machine = new Machine();
    RangeSnapshotTransfer exchange = transfer(SnapshotConfig.defaults());
    String first = offer(exchange, machine);
    Output out = new Output();

    exchange.serve(request(3, GROUP, first), out);

    assertThat(out.end).contains("no longer available; request a new one");
    assertThat(directory).isEmptyDirectory();
    assertThat(offer(exchange, machine)).isNotEqualTo(first);
  }

  private RangeSnapshotTransfer transfer(SnapshotConfig config) {
    return new RangeSnapshotTransfer(1, config, directory, Runnable::run, () -> {
      throw new IllegalStateException("nothing is fetched here");
    });
  }

  /** Returns whether another group's replicator can take the lock. */
  private static boolean isFree(RangeSnapshotTransfer exchange) {
    try {
      return CompletableFuture.supplyAsync(
              () -> exchange.held(new GroupId(8)).isEmpty(), Thread.ofPlatform().daemon()::start)
          .get(60, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      return false;
    } catch (InterruptedException | ExecutionException e) {
      throw new AssertionError(e);
    }
  }

  private static String offer(RangeSnapshotTransfer exchange, Machine machine) {
    return offer(exchange, GROUP, machine);
  }

  private static String offer(RangeSnapshotTransfer exchange, GroupId group, Machine machine) {
    return exchange
        .offer(group, machine, PEERS, METADATA, pinned -> METADATA, 1)
        .generateURIForCopy();
  }

  private static Output fetch(RangeSnapshotTransfer exchange, String uri) {
    Output out = new Output();
    fetch(exchange, GROUP, uri, out);
    return out;
  }

  private static void fetch(RangeSnapshotTransfer exchange, GroupId group, String uri, Output out) {
    exchange.serve(request(2, group, uri), out);
  }

  private static SnapshotFetch request(long store, GroupId group, String uri) {
    return SnapshotFetch.newBuilder()
        .setEnvelope(Envelope.newBuilder().setFromStore(store))
        .setGroupId(group.value())
        .setNumber(Long.parseLong(uri.substring(uri.lastIndexOf('/') + 1)))
        .build();
  }
}
