package io.quorate.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.memory.MemoryPool;
import io.quorate.proto.RaftFrame;
import io.quorate.proto.RaftHeartbeat;
import io.quorate.proto.RaftMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutboundBufferTest {
  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private final SimStream stream = new SimStream();
  private final TransportConfig config =
      TransportConfig.defaults().withFrameBytes(16 << 10).withQueued(64 << 10, 10);
  private final MemoryPool all = new MemoryPool("messages", 100 << 10, Duration.ZERO);
  private final OutboundBuffer outboundBuffer =
      new OutboundBuffer(config, all, tasks::add, frame -> false);

  @Test
  void messagesQueuedBeforeTheStreamOpensShareOneFrame() {
    outboundBuffer.offer(message(1, 100));
    outboundBuffer.offer(message(2, 100));
    run();
    assertThat(stream.frames).isEmpty();
    outboundBuffer.attach(stream, null);
    run();
    assertThat(stream.frames).hasSize(1);
    assertThat(stream.frames.get(0).getMessagesList())
        .extracting(RaftMessage::getCallId)
        .containsExactly(1L, 2L);
  }

  @Test
  void frameTakesNoFurtherMessageBeyondItsSize() {
    outboundBuffer.attach(stream, null);
    for (int i = 1; i <= 6; i++) {
      outboundBuffer.offer(message(i, 8 << 10));
    }
    run();
    assertThat(stream.frames).extracting(RaftFrame::getMessagesCount).containsExactly(2, 2, 2);
  }

  @Test
  void fullQueueRefuses() {
    for (int i = 1; i <= 10; i++) {
      assertThat(outboundBuffer.offer(message(i, 10))).isTrue();
    }
    assertThat(outboundBuffer.offer(message(11, 10))).isFalse();
    outboundBuffer.detach();
    assertThat(outboundBuffer.offer(message(12, 60 << 10))).isTrue();
    assertThat(outboundBuffer.offer(message(13, 10 << 10))).isFalse();
  }

  @Test
  void aStreamWithoutMessagesTakesOneHoweverMuchWaitsForOthers() {
    OutboundBuffer other = new OutboundBuffer(config, all, tasks::add, frame -> false);
    assertThat(outboundBuffer.offer(message(1, 60 << 10))).isTrue();
    assertThat(other.offer(message(2, 70 << 10))).isTrue();
    assertThat(other.offer(message(3, 1))).isFalse();
    assertThat(outboundBuffer.offer(message(4, 1))).isFalse();
    other.detach();
    assertThat(outboundBuffer.offer(message(5, 1))).isTrue();
    outboundBuffer.attach(stream, null);
    run();
    assertThat(all.used()).isZero();
  }

  @Test
  void heartbeatsWaitForAMessageOrTheTick() {
    outboundBuffer.attach(stream, null);
    run();
    outboundBuffer.offerHeartbeat(RaftHeartbeat.newBuilder().setCallId(7).build());
    run();
    assertThat(stream.frames).isEmpty();
    outboundBuffer.flushIdle();
    run();
    assertThat(stream.frames).hasSize(1);
    outboundBuffer.offerHeartbeat(RaftHeartbeat.newBuilder().setCallId(8).build());
    outboundBuffer.offer(message(9, 10));
    run();
    assertThat(stream.frames).hasSize(2);
    assertThat(stream.frames.get(1).getHeartbeatsCount()).isEqualTo(1);
  }

  @Test
  void streamBackpressureIsRespected() {
    outboundBuffer.attach(stream, null);
    stream.ready = false;
    outboundBuffer.offer(message(1, 10));
    run();
    assertThat(stream.frames).isEmpty();
    stream.ready = true;
    outboundBuffer.flush();
    run();
    assertThat(stream.frames).hasSize(1);
  }

  @Test
  void endedStreamDropsItsQueuedMessages() {
    outboundBuffer.offer(message(1, 10));
    outboundBuffer.detach();
    outboundBuffer.attach(stream, null);
    run();
    assertThat(stream.frames).isEmpty();
  }

  @Test
  void streamThatBreaksWhileSendingLeavesTheOutboxUsable() {
    outboundBuffer.attach(frameRefuser(), null);
    outboundBuffer.offer(message(1, 10));
    run();
    outboundBuffer.detach();
    outboundBuffer.attach(stream, null);
    outboundBuffer.offer(message(2, 10));
    run();
    assertThat(stream.frames).hasSize(1);
  }

  private static OutboundBuffer.Stream frameRefuser() {
    return new OutboundBuffer.Stream() {
      @Override
      public boolean isReady() {
        return true;
      }

      @Override
      public void send(RaftFrame frame) {
        throw new IllegalStateException("call already closed");
      }
    };
  }

  private void run() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  private static RaftMessage message(long call, int bytes) {
    return RaftMessage.newBuilder()
        .setCallId(call)
        .setPayload(ByteString.copyFrom(new byte[bytes]))
        .build();
  }

  private static final class SimStream implements OutboundBuffer.Stream {
    private final List<RaftFrame> frames = new ArrayList<>();
    private boolean ready = true;

    @Override
    public boolean isReady() {
      return ready;
    }

    @Override
    public void send(RaftFrame frame) {
      frames.add(frame);
    }
  }
}
