package io.quorate.raft.host.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.proto.Envelope;
import io.quorate.proto.SnapshotFetch;
import io.quorate.proto.SnapshotPiece;
import io.quorate.proto.SnapshotPiece.WhatCase;
import io.quorate.raft.GroupId;
import io.quorate.raft.Membership;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.host.SnapshotConfig;
import io.quorate.raft.storage.PeerIds;
import io.quorate.raft.storage.SnapshotMetadata;
import io.quorate.raft.transport.SnapshotOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.WriteBatch;

/** Sends snapshots as chunks, and as files between builds of which one knows no chunks. */
class ChunkedTransferTest {
  private static final GroupId GROUP = new GroupId(7);
  private static final SnapshotMetadata METADATA = new SnapshotMetadata(
      5,
      2,
      Membership.ofVoters(List.of(new ReplicaId(1, 11), new ReplicaId(2, 12))),
      Optional.empty());
  private static final List<byte[]> CHUNKS = List.of(new byte[] {1}, new byte[600_000]);
  private static final byte[] FILE = {1, 2, 3};
  private static final Duration LONG = Duration.ofHours(1);

  @TempDir
  Path directory;

  @TempDir
  Path received;

  private final Machine machine = new Machine();

  private static final class Machine implements ChunkedSnapshots {
    private final List<byte[]> stored = new ArrayList<>();
    private String installed = "";
    private int pins;
    private int open;
    private int busyPolls;

    @Override
    public Pinned pin() {
      pins++;
      open++;
      return new State();
    }

    private final class State implements Chunked {
      private boolean closed;

      @Override
      public Source chunks() {
        return chunksAfter(new byte[] {0});
      }

      @Override
      public Source chunksAfter(byte[] cursor) {
        Iterator<byte[]> rest = CHUNKS.listIterator(cursor[0]);
        return () -> {
          assertThat(closed).as("read after close").isFalse();
          return rest.hasNext() ? Optional.of(rest.next()) : Optional.empty();
        };
      }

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
        Files.write(files.resolve("data-0001.sst"), FILE);
      }

      @Override
      public void close() {
        closed = true;
        open--;
      }
    }

    @Override
    public Receiver receive(Path files, byte[] description) {
      return new Receiver() {
        @Override
        public boolean isDiskBehind() {
          return busyPolls > 0 && --busyPolls > 0;
        }

        @Override
        public void accept(byte[] chunk) {
          stored.add(chunk);
        }

        @Override
        public byte[] cursor() {
          return new byte[] {(byte) stored.size()};
        }

        @Override
        public void finish() {}

        @Override
        public void close() {}

        @Override
        public void install(long index, long term, Consumer<WriteBatch> raftState) {
          installed = "chunks";
        }
      };
    }

    @Override
    public boolean suffices(byte[] description) {
      return true;
    }

    @Override
    public Optional<String> refusal(byte[] description) {
      return Optional.empty();
    }

    @Override
    public void abandon() {}

    @Override
    public void install(
        Path files, long index, long term, byte[] description, Consumer<WriteBatch> raftState)
        throws IOException {
      stored.add(Files.readAllBytes(files.resolve("data-0001.sst")));
      installed = "files";
    }
  }

  private static final class Output implements SnapshotOutput {
    private final List<SnapshotPiece> pieces = new ArrayList<>();
    private final Runnable onPart;
    private String end = "";

    Output(Runnable onPart) {
      this.onPart = onPart;
    }

    @Override
    public void send(SnapshotPiece piece) {
      pieces.add(piece);
      if (piece.hasPart()) {
        onPart.run();
      }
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
  void senderWritesNoFilesAndServesARetryFromTheSameState() throws Exception {
    RangeSnapshotTransfer transfer = transfer(LONG, LONG);
    fetch(transfer, offer(transfer), true, () -> {});
    machine.busyPolls = 3;

    install(fetch(transfer, offer(transfer), true, () -> {}).pieces);

    assertThat(machine.installed).isEqualTo("chunks");
    assertThat(machine.stored).containsExactlyElementsOf(CHUNKS);
    assertThat(machine.busyPolls).as("the receiver has waited for its disk").isZero();
    assertThat(machine.pins).isEqualTo(1);
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void olderBuildsReceiveAndSendFiles() throws Exception {
    RangeSnapshotTransfer transfer = transfer(LONG, LONG);

    Output sent = fetch(transfer, offer(transfer), false, () -> {});

    assertThat(sent.pieces)
        .extracting(SnapshotPiece::getWhatCase)
        .containsExactly(WhatCase.HEAD, WhatCase.FILES, WhatCase.DATA);
    assertThat(machine.open).as("the files replace the pinned state").isZero();
    assertThat(fetch(transfer, offer(transfer), true, () -> {}).pieces).isEqualTo(sent.pieces);
    install(sent.pieces);
    assertThat(machine.installed).isEqualTo("files");
    assertThat(machine.stored).containsExactly(FILE);
  }

  @Test
  void filesForAnOlderBuildDoNotEndARunningDownload() {
    RangeSnapshotTransfer transfer = transfer(LONG, LONG);
    long number = offer(transfer);
    List<String> ends = new ArrayList<>();

    Output sent =
        fetch(transfer, number, true, () -> ends.add(fetch(transfer, number, false, () -> {}).end));

    assertThat(sent.end).isEqualTo("whole");
    assertThat(ends).containsOnly("whole");
  }

  @Test
  void groupStopsWithoutWaitingForASilentReceiver() {
    RangeSnapshotTransfer transfer = transfer(LONG, LONG);

    Output sent = fetch(
        transfer,
        offer(transfer),
        true,
        () -> CompletableFuture.runAsync(
                () -> transfer.withdraw(GROUP), Thread.ofPlatform().daemon()::start)
            .orTimeout(1, TimeUnit.MINUTES)
            .join());

    assertThat(sent.end).contains("the snapshot was closed");
    assertThat(machine.open).isZero();
  }

  @Test
  void slowReceiverIsDroppedAndItsStateReleased() {
    RangeSnapshotTransfer transfer = transfer(Duration.ZERO, Duration.ZERO);

    Output sent = fetch(transfer, offer(transfer), true, () -> LockSupport.parkNanos(20_000_000));
    transfer.expire();

    assertThat(sent.end).contains("too slow");
    assertThat(machine.open).isZero();
  }

  @Test
  void repeatedDownloadsDoNotKeepAStatePinnedForEver() {
    RangeSnapshotTransfer transfer = transfer(Duration.ZERO, LONG);
    long first = offer(transfer);
    List<Long> meanwhile = new ArrayList<>();

    fetch(transfer, first, true, () -> meanwhile.add(offer(transfer)));

    assertThat(meanwhile).as("another offer would cancel the download").containsOnly(first);
    assertThat(offer(transfer)).isNotEqualTo(first);
    assertThat(machine.open).isEqualTo(1);
  }

  @Test
  void streamThatLacksOrRepeatsAnyPieceIsRefused() {
    RangeSnapshotTransfer transfer = transfer(LONG, LONG);
    List<SnapshotPiece> whole = fetch(transfer, offer(transfer), true, () -> {}).pieces;

    for (int i = 0; i < whole.size(); i++) {
      List<SnapshotPiece> lacking = new ArrayList<>(whole);
      lacking.remove(i);
      assertThatThrownBy(() -> install(lacking)).isInstanceOf(IllegalStateException.class);
      List<SnapshotPiece> repeating = new ArrayList<>(whole);
      repeating.add(i, whole.get(i));
      assertThatThrownBy(() -> install(repeating)).isInstanceOf(IllegalStateException.class);
    }
    assertThat(machine.installed).isEmpty();
  }

  @Test
  void downloadContinuesAfterAnyPiece() throws IOException {
    RangeSnapshotTransfer transfer = transfer(LONG, LONG);
    long number = offer(transfer);
    List<SnapshotPiece> whole = fetch(transfer, number, true, () -> {}).pieces;
    for (int arrived = 2; arrived < whole.size(); arrived++) {
      machine.stored.clear();
      try (SnapshotReceiver receiver = new SnapshotReceiver(received, machine)) {
        whole.subList(0, arrived).forEach(receiver::take);

        resume(transfer, number, receiver).forEach(receiver::take);

        assertThat(receiver.isComplete()).isTrue();
        assertThat(machine.stored).containsExactlyElementsOf(CHUNKS);
      }
    }
  }

  @Test
  void downloadDoesNotContinueWithARestartedSender() throws IOException {
    RangeSnapshotTransfer transfer = transfer(LONG, LONG);
    long number = offer(transfer);
    List<SnapshotPiece> whole = fetch(transfer, number, true, () -> {}).pieces;
    RangeSnapshotTransfer restarted = transfer(LONG, LONG);
    offer(restarted);
    try (SnapshotReceiver receiver = new SnapshotReceiver(received, machine)) {
      whole.subList(0, 2).forEach(receiver::take);

      assertThat(resume(restarted, number, receiver)).isEmpty();
      assertThatThrownBy(receiver::finish).hasMessageContaining("no longer has the snapshot");
      assertThatThrownBy(() -> receiver.take(whole.get(0)))
          .as("an older build would begin again")
          .hasMessageContaining("did not continue");
    }
  }

  @Test
  void downloadFromAnOlderBuildDoesNotContinue() throws IOException {
    RangeSnapshotTransfer transfer = transfer(LONG, LONG);
    List<SnapshotPiece> whole = fetch(transfer, offer(transfer), true, () -> {}).pieces;
    SnapshotPiece.Builder head = whole.get(0).toBuilder();
    head.getHeadBuilder().clearResumable();
    try (SnapshotReceiver receiver = new SnapshotReceiver(received, machine)) {
      receiver.take(head.build());
      receiver.take(whole.get(1));

      assertThat(receiver.resume()).isEmpty();
    }
  }

  @Test
  void deliveredSnapshotIsOfferedDuringASlowInstallationWithoutItsPin() {
    RangeSnapshotTransfer transfer = transfer(Duration.ofMillis(200), LONG);
    // A fetch of an older offer would outdate it.
    long number = await()
        .until(
            () -> {
              long offered = offer(transfer);
              fetch(transfer, offered, true, () -> {});
              return offered;
            },
            offered -> offered == offer(transfer));
    await().until(() -> {
      transfer.expire();
      return machine.open == 0;
    });

    assertThat(transfer.held(GROUP)).isEmpty();
    assertThat(offer(transfer)).isEqualTo(number);
    assertThat(fetch(transfer, number, true, () -> {}).end).contains("no longer available");
    assertThat(offer(transfer)).isNotEqualTo(number);
  }

  private static List<SnapshotPiece> resume(
      RangeSnapshotTransfer transfer, long number, SnapshotReceiver receiver) {
    Output out = new Output(() -> {});
    transfer.serve(
        request(number)
            .setAcceptsChunks(true)
            .setAfter(receiver.resume().orElseThrow())
            .build(),
        out);
    return out.pieces;
  }

  private static SnapshotFetch.Builder request(long number) {
    return SnapshotFetch.newBuilder()
        .setEnvelope(Envelope.newBuilder().setFromStore(2))
        .setGroupId(GROUP.value())
        .setNumber(number);
  }

  private void install(List<SnapshotPiece> pieces) throws Exception {
    RangeReader fetched;
    Path files = received.resolve("in");
    try (SnapshotReceiver receiver = new SnapshotReceiver(files, machine)) {
      pieces.forEach(receiver::take);
      fetched = RangeReader.fetched(receiver.finish(), files, receiver.installation());
    }
    fetched.install(5, 2, batch -> {});
  }

  private RangeSnapshotTransfer transfer(Duration keep, Duration installTimeout) {
    SnapshotConfig config = new SnapshotConfig(4, 4, 100L << 20, 256 << 10, keep, installTimeout);
    return new RangeSnapshotTransfer(1, config, directory, Runnable::run, () -> {
      throw new IllegalStateException("nothing is fetched here");
    });
  }

  private long offer(RangeSnapshotTransfer transfer) {
    String uri = transfer
        .offer(GROUP, machine, new PeerIds(1), METADATA, pinned -> METADATA, 1)
        .generateURIForCopy();
    return Long.parseLong(uri.substring(uri.lastIndexOf('/') + 1));
  }

  private static Output fetch(
      RangeSnapshotTransfer transfer, long number, boolean acceptsChunks, Runnable onPart) {
    Output out = new Output(onPart);
    transfer.serve(request(number).setAcceptsChunks(acceptsChunks).build(), out);
    return out;
  }
}
