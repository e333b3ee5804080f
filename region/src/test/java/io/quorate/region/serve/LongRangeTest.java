package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.RegionEpoch;
import io.quorate.proto.RangeRequest;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Response;
import io.quorate.proto.SortOrder;
import io.quorate.region.command.AdvanceGcSafePoint;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Operation;
import io.quorate.region.command.Put;
import io.quorate.region.command.Txn;
import io.quorate.region.command.codec.ControlCodec;
import io.quorate.region.command.codec.LogCodec;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A long range read runs in slices, and other reads are served between them. */
class LongRangeTest {
  /** Enough for more than two slices. */
  private static final int KEYS = 5000;

  @TempDir
  Path directory;

  private final Deque<Runnable> slices = new ArrayDeque<>();
  private LoneRegion region;

  @BeforeEach
  void fill() {
    region = new LoneRegion(directory);
    List<Operation> puts = IntStream.range(0, KEYS)
        .<Operation>mapToObj(i -> Put.of(Bytes.utf8("key" + (10_000 + i)), Bytes.EMPTY))
        .toList();
    RegionEpoch epoch = region.host.descriptor().epoch();
    LoggedCommand all = new LoggedCommand(
        region.oracle.next(1).join().first(),
        epoch.version(),
        IdempotencyKey.NONE,
        new Txn(List.of(), puts, List.of()));
    region.log.apply(LogCodec.encode(LogCommands.of(epoch, List.of(all))));
    region.scans = slices::add;
  }

  @AfterEach
  void close() {
    region.close();
  }

  private void begin(RangeRequest.Builder range) {
    region.range(range);
    region.log.endBarrier();
  }

  @Test
  void shortReadsCompleteDuringALongOne() {
    begin(RangeRequest.newBuilder().setCountOnly(true));
    assertThat(region.responses).isEmpty();
    assertThat(slices).hasSize(1);

    begin(RangeRequest.newBuilder().setLimit(10).setSkipCount(true));
    assertThat(region.responses).hasSize(1);
    assertThat(region.responses.get(0).getRange().getKvsCount()).isEqualTo(10);

    int needed = 0;
    for (; !slices.isEmpty(); needed++) {
      slices.remove().run();
    }
    assertThat(needed).isGreaterThan(1);
    assertThat(region.responses).hasSize(2);
    assertThat(region.responses.get(1).getRange().getCount()).isEqualTo(KEYS);
  }

  private int keysOfABackgroundPage() {
    region.responses.clear();
    begin(RangeRequest.newBuilder().setBackground(true).setSkipCount(true).setLimit(KEYS));
    while (!slices.isEmpty()) {
      slices.remove().run();
    }
    assertThat(region.responses).allMatch(response -> response.hasRange() || response.hasGet());
    return region.responses.stream()
        .mapToInt(response -> response.getRange().getKvsCount())
        .sum();
  }

  @Test
  void aBackgroundPageIsShortOnlyWhileClientsWait() {
    region.get("a");
    region.log.endBarrier();
    assertThat(keysOfABackgroundPage()).isEqualTo(KEYS);

    for (int i = 0; i < 100; i++) {
      region.get("a");
    }
    while (region.responses.stream().filter(Response::hasGet).count() < 100) {
      region.log.endBarrier();
    }
    assertThat(keysOfABackgroundPage()).isBetween(1, KEYS / 2);
  }

  @Test
  void aRegionRemembersItsCountsAfterTheSafePointHasPassedItsLastWrite() {
    long current = region.oracle.next(10).join().last();
    region.log.apply(ControlCodec.encode(new AdvanceGcSafePoint(current)));
    begin(RangeRequest.newBuilder().setCountOnly(true));
    while (!slices.isEmpty()) {
      slices.remove().run();
    }
    begin(RangeRequest.newBuilder().setLimit(10));
    assertThat(slices).as("slices of a further scan").isEmpty();
    assertThat(region.responses)
        .extracting(response -> response.getRange().getCount())
        .containsExactly((long) KEYS, (long) KEYS);
  }

  @Test
  void aDescendingReadEndsEarlyOnlyForAClientThatContinues() {
    RangeRequest.Builder last = RangeRequest.newBuilder()
        .setSortOrder(SortOrder.SORT_DESCEND)
        .setSkipCount(true)
        .setPageBytes(1)
        .setLimit(10);
    begin(last);
    begin(last.setReversePages(true));
    assertThat(slices).isEmpty();
    assertThat(region.responses.get(0).getRange().getKvsCount()).isEqualTo(10);
    assertThat(region.responses.get(1).getRange().getMore()).isTrue();
    assertThat(region.responses.get(1).getRange().getKvsList())
        .extracting(kv -> kv.getKey().toStringUtf8())
        .containsExactly("key14999");
  }

  @Test
  void aLongReadEndsAtItsDeadline() {
    begin(RangeRequest.newBuilder().setCountOnly(true));
    region.nanos += 61_000_000_000L;
    slices.remove().run();
    assertThat(slices).isEmpty();
    assertThat(region.responses)
        .singleElement()
        .matches(response -> response.getRegionError().hasDeadlineExceeded());
  }

  @Test
  void aLongReadIsRefusedWhereTooManyWait() {
    region.scans = task -> {
      throw new RejectedExecutionException();
    };
    begin(RangeRequest.newBuilder().setCountOnly(true));
    assertThat(region.responses)
        .singleElement()
        .extracting(Response::getRegionError)
        .matches(error -> error.hasServerBusy());
  }

  @Test
  void aLongReadMustBeRepeatedIfGcPassesItsRevision() {
    begin(RangeRequest.newBuilder().setCountOnly(true));
    assertThat(responseAfterGc().getRegionError().hasUnavailable()).isTrue();
  }

  @Test
  void aLongReadAtANamedRevisionIsCompactedIfGcPassesIt() {
    begin(RangeRequest.newBuilder().setCountOnly(true).setRevision(region.host.lastRevision()));
    assertThat(responseAfterGc().getRefusal().getCode()).isEqualTo(RefusalCode.COMPACTED);
  }

  /**
   * Moves the GC safe point above the revision of the read that has begun, and lets that read
   * finish.
   */
  private Response responseAfterGc() {
    region.put("later");
    region.log.commit();
    region.responses.clear();
    region.log.apply(ControlCodec.encode(new AdvanceGcSafePoint(region.host.lastRevision())));
    while (!slices.isEmpty()) {
      slices.remove().run();
    }
    assertThat(region.responses).hasSize(1);
    return region.responses.get(0);
  }
}
