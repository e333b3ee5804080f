package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.proto.WatchResponse;
import io.quorate.region.watch.WatchConnection;
import io.quorate.region.watch.WatchFactory;
import io.quorate.region.watch.WatchLimits;
import io.quorate.region.watch.WatchSink;
import io.quorate.region.watch.WatchSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A watcher requests a resolved revision from a region that writes other keys. */
class WatchProgressTest implements WatchSink {
  private static final long WATCH = 1;

  private final Queue<Runnable> sends = new ArrayDeque<>();
  private final List<Long> resolved = new ArrayList<>();
  private LoneRegion region;
  private WatchConnection connection;

  @BeforeEach
  void watch(@TempDir Path directory) {
    region = new LoneRegion(directory);
    connection = new WatchFactory(WatchLimits.defaults(), new SimpleMeterRegistry())
        .connect(this, sends::add, () -> 0, region.host.watches()::submit);
    RegionDescriptor descriptor = region.host.descriptor();
    connection.create(
        new WatchSpec(
            WATCH,
            KeyRange.single(Bytes.utf8("watched")),
            1,
            /* noPut= */ false,
            /* noDelete= */ false,
            /* previous= */ false,
            /* resumed= */ true),
        descriptor.id(),
        descriptor.epoch().version());
    received().clear();
  }

  @AfterEach
  void close() {
    region.close();
  }

  @Test
  void anEntryBringsProgressWithoutAConfirmationOfLeadership() {
    region.put("key");
    connection.progress(WATCH);
    assertThat(received()).isEmpty();
    region.log.commit();
    assertThat(received()).containsExactly(newest());
    assertThat(region.log.waiting()).isZero();
  }

  @Test
  void anIdleRegionConfirmsItsLeadershipAtOnce() {
    connection.progress(WATCH);
    assertThat(received()).isEmpty();
    region.log.endBarrier();
    assertThat(received()).containsExactly(newest());
  }

  @Test
  void aWriteThatEndsWithoutAnEntryLeavesNoWatcherWaiting() {
    region.oracle.beSilent(true);
    region.put("key");
    connection.progress(WATCH);
    assertThat(region.log.waiting()).isZero();
    region.nanos += Duration.ofSeconds(4).toNanos();
    region.host.tick();
    region.log.endBarrier();
    assertThat(received()).containsExactly(newest());
  }

  @Test
  void aStuckWriteDelaysTheResponseForFiveTicks() {
    region.put("key");
    connection.progress(WATCH);
    for (int tick = 0; tick < 5; tick++) {
      assertThat(region.log.waiting()).isZero();
      region.host.tick();
    }
    region.log.endBarrier();
    assertThat(received()).containsExactly(newest() - 1);
  }

  private long newest() {
    return region.oracle.newestKnown().revision();
  }

  private List<Long> received() {
    while (!sends.isEmpty()) {
      sends.remove().run();
    }
    return resolved;
  }

  @Override
  public boolean ready() {
    return true;
  }

  @Override
  public void send(WatchResponse message) {
    resolved.add(message.getResolved());
  }

  @Override
  public void flush() {}
}
