package io.quorate.gateway.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.KeyValue;
import io.quorate.gateway.large.LargeMessage;
import io.quorate.memory.MemoryExhaustedException;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.RequestMemory.Part;
import io.quorate.memory.Spool;
import io.quorate.model.Bytes;
import io.quorate.proto.etcd.RangeResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests where a large message keeps its parts, and its limits. */
class LargeMessageTest {
  private static final RangeResponse MEGABYTE = KvResponses.keys(
      List.of(new KeyValue(Bytes.utf8("k"), Bytes.wrap(new byte[1_000_000]), 1, 1, 1, 0)));

  @TempDir
  Path directory;

  private static RequestMemory memory(Spool spool) {
    return new RequestMemory(RequestMemory.LEAST_BYTES, Duration.ZERO, spool);
  }

  @Test
  void partsBeyondItsShareOfMemoryGoToAFileWithoutAName() {
    RequestMemory memory = memory(Spool.in(directory));
    try (LargeMessage message = new LargeMessage(memory, Runnable::run)) {
      IntStream.range(0, 20).forEach(i -> message.add(MEGABYTE));
      assertThat(memory.pool(Part.RANGES).used()).isLessThan(1_000_000);
      assertThat(memory.spool().used()).isEqualTo(message.size());
      assertThat(directory).isEmptyDirectory();
      assertThat(message.nextBytes()).isEqualTo(MEGABYTE.toByteString());
    }
    assertThat(memory.pool(Part.RANGES).used()).isZero();
    assertThat(memory.spool().used()).isZero();
  }

  @Test
  void withoutADiskItUsesAllMemoryAndThenNamesBothLimits() {
    RequestMemory memory = memory(Spool.in(directory.resolve("missing")));
    try (LargeMessage message = new LargeMessage(memory, Runnable::run)) {
      IntStream.range(0, 6).forEach(i -> message.add(MEGABYTE));
      assertThatThrownBy(() -> message.add(MEGABYTE))
          .isInstanceOf(MemoryExhaustedException.class)
          .hasMessageContainingAll("--request-memory", "temporary file", "use a limit");
    }
    assertThat(memory.pool(Part.RANGES).used()).isZero();
  }

  @Test
  void moreThanGrpcCanCarryIsRefused() {
    try (LargeMessage message = new LargeMessage(memory(Spool.in(directory)), Runnable::run)) {
      LargeMessage.Stored part = message.store(MEGABYTE);
      IntStream.range(0, 2147).forEach(i -> message.add(part));
      message.requireOneMessage();
      message.add(part);
      assertThatThrownBy(message::requireOneMessage).hasMessageContaining("2147483647 bytes");
    }
  }
}
