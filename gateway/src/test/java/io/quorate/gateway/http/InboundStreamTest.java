package io.quorate.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.DefaultEventLoop;
import io.quorate.memory.MemoryPool;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.RequestMemory.State;
import io.quorate.memory.Spool;
import io.quorate.testing.SeedBase;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InboundStreamTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final DefaultEventLoop loop = new DefaultEventLoop();

  @TempDir
  private Path directory;

  @AfterEach
  void stop() {
    var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  /** A call, with what gRPC has received of it. */
  private final class Call implements InboundStream.Transport {
    final ByteArrayOutputStream received = new ByteArrayOutputStream();
    final CompletableFuture<String> outcome = new CompletableFuture<>();
    final InboundStream stream;

    // Confined to the loop.
    private int sent;
    private int consumed;
    private boolean reading = true;

    Call(RequestMemory memory) {
      stream = new InboundStream(this, loop, memory, memory.pool(State.SPOOLED_MESSAGES));
    }

    void send(ByteBuf frame, boolean last) {
      onLoop(() -> {
        sent += frame.readableBytes();
        stream.receive(frame, last);
      });
    }

    void setReading(boolean reads) {
      onLoop(() -> {
        reading = reads;
        consume();
      });
    }

    private void consume() {
      consumed = reading ? received.size() : consumed;
    }

    private void onLoop(Runnable task) {
      var _ = loop.submit(task).syncUninterruptibly();
    }

    @Override
    public int unconsumedBytes() {
      return sent - consumed;
    }

    @Override
    public ByteBuf allocate(int bytes) {
      return Unpooled.buffer(bytes);
    }

    @Override
    public void deliver(ByteBuf data, boolean last) {
      received.writeBytes(ByteBufUtil.getBytes(data));
      consume();
      if (last) {
        outcome.complete("ended");
        stream.close();
      }
    }

    @Override
    public void widenWindow(long messageBytes) {}

    @Override
    public void refuse() {
      outcome.complete("refused");
    }

    @Override
    public void disconnect() {
      outcome.complete("disconnected");
    }
  }

  /** Returns memory in which this much is free for arriving messages. */
  private RequestMemory memory(long free, long spoolBytes, Duration wait) {
    RequestMemory memory =
        new RequestMemory(RequestMemory.LEAST_BYTES, wait, new Spool(directory, spoolBytes));
    MemoryPool arriving = memory.pool(State.ARRIVING_MESSAGES);
    assertThat(arriving.tryReserve(arriving.limit() - free)).isTrue();
    return memory;
  }

  private static ByteBuf message(int length, Random random) {
    byte[] body = new byte[length];
    random.nextBytes(body);
    return Unpooled.buffer().writeByte(0).writeInt(length).writeBytes(body);
  }

  private static void assertReleased(RequestMemory memory, long free) {
    Awaitility.await().pollInterval(Duration.ofMillis(1)).atMost(TIMEOUT).untilAsserted(() -> {
      assertThat(memory.pool(State.ARRIVING_MESSAGES).free()).isEqualTo(free);
      assertThat(memory.pool(State.SPOOLED_MESSAGES).used()).isZero();
      assertThat(memory.pool(State.UNREAD_REQUESTS).used()).isZero();
      assertThat(memory.spool().used()).isZero();
    });
  }

  @Test
  void interleavedCallsArriveUnchangedWithAnyFramesAndMemory() {
    for (long seed = SeedBase.plus(0); seed < SeedBase.plus(60); seed++) {
      Random random = new Random(seed);
      long free = random.nextInt(3) * 100_000L;
      RequestMemory memory = memory(free, 1 << 30, TIMEOUT);
      MemoryPool unread = memory.pool(State.UNREAD_REQUESTS);
      long ofOthers = random.nextInt(2) * unread.limit() / 2;
      unread.add(ofOthers);
      Map<Call, ByteBuf> sent = new LinkedHashMap<>();
      for (int call = 0; call < 4; call++) {
        ByteBuf messages = Unpooled.buffer();
        for (int i = random.nextInt(5); i >= 0; i--) {
          messages.writeBytes(message(
              List.of(0, 1, 5_000, 65_536, random.nextInt(200_000)).get(random.nextInt(5)),
              random));
        }
        sent.put(new Call(memory), messages);
      }
      List<Call> open = new ArrayList<>(sent.keySet());
      while (!open.isEmpty()) {
        Call call = open.get(random.nextInt(open.size()));
        ByteBuf rest = Objects.requireNonNull(sent.get(call));
        ByteBuf frame = rest.readSlice(
            Math.min(rest.readableBytes(), random.nextInt(random.nextBoolean() ? 7 : 30_000)));
        boolean last = !rest.isReadable() && random.nextBoolean();
        if (random.nextInt(8) == 0) {
          call.setReading(random.nextBoolean());
        }
        call.send(frame, last);
        if (last) {
          open.remove(call);
        }
      }
      for (Map.Entry<Call, ByteBuf> each : sent.entrySet()) {
        each.getKey().setReading(true);
        assertThat(each.getKey().outcome)
            .as("seed %d", seed)
            .succeedsWithin(TIMEOUT)
            .isEqualTo("ended");
        assertThat(Unpooled.wrappedBuffer(each.getKey().received.toByteArray()))
            .as("seed %d", seed)
            .isEqualTo(each.getValue().readerIndex(0));
      }
      unread.release(ofOthers);
      assertReleased(memory, free);
    }
  }

  @Test
  void requestsThatTheServiceDoesNotReadWaitOnDiskBeyondHalfOfTheirAccount() {
    RequestMemory memory = memory(0, 1 << 30, TIMEOUT);
    MemoryPool unread = memory.pool(State.UNREAD_REQUESTS);
    Call call = new Call(memory);
    call.setReading(false);
    int frames = 2_000;
    for (int i = 1; i <= frames; i++) {
      call.send(message(3_995, new Random(i)), /* last= */ i == frames);
    }

    assertThat(unread.used()).isBetween(unread.limit() / 2, unread.limit() / 2 + 5_000);
    assertThat((long) call.received.size()).isLessThan(unread.used());

    call.setReading(true);
    assertThat(call.outcome).succeedsWithin(TIMEOUT).isEqualTo("ended");
    assertThat(call.received.size()).isEqualTo(4_000 * frames);
    assertReleased(memory, 0);
  }

  @Test
  void streamsThatStopReadingAreRefusedBeyondTheShareOfTheirTenant() {
    RequestMemory memory = memory(0, 1 << 30, TIMEOUT);
    MemoryPool unread = memory.pool(State.UNREAD_REQUESTS);
    List<Call> ofTenant =
        Stream.generate(() -> unreadFrame(memory.of(1))).limit(400).toList();
    Call ofNeighbour = unreadFrame(memory.of(2));

    assertThat(ofTenant.get(0).outcome).isNotDone();
    assertThat(ofTenant.get(399).outcome).isCompletedWithValue("refused");
    assertThat(ofNeighbour.outcome).isNotDone();
    assertThat(unread.used()).isLessThan(unread.limit() / 4 * 3);

    ofTenant.forEach(call -> loop.execute(call.stream::close));
    ofNeighbour.setReading(true);
    assertReleased(memory, 0);
  }

  private Call unreadFrame(RequestMemory memory) {
    Call call = new Call(memory);
    call.setReading(false);
    call.send(message(16_000, new Random(1)), /* last= */ false);
    return call;
  }

  @Test
  void incompleteMessageWithoutMemoryStaysOnDiskAndDelaysNoOther() {
    RequestMemory memory = memory(0, 1 << 30, TIMEOUT);
    Call slow = new Call(memory);
    slow.send(message(4 << 20, new Random(1)).readSlice(100_000), false);
    Call other = new Call(memory);
    ByteBuf whole = message(100_000, new Random(1));
    other.send(whole.readSlice(1_000), false);
    other.send(whole, true);

    assertThat(other.outcome).succeedsWithin(TIMEOUT).isEqualTo("ended");
    assertThat(slow.received.size()).as("only the prefix").isEqualTo(5);
    loop.execute(slow.stream::close);
    assertReleased(memory, 0);
  }

  @Test
  void fullSpoolRefusesTheCall() {
    RequestMemory memory = memory(0, 200_000, TIMEOUT);
    Call call = new Call(memory);
    ByteBuf whole = message(100_000, new Random(1));
    call.send(whole.readSlice(1_000), false);
    call.send(whole, true);

    assertThat(call.outcome).succeedsWithin(TIMEOUT).isEqualTo("refused");
    assertReleased(memory, 0);
  }

  @Test
  void senderThatStopsWhileMemoryIsShortIsDisconnected() {
    Call call = new Call(memory(0, 1 << 30, Duration.ofMillis(10)));
    call.send(message(100_000, new Random(1)).readSlice(1_000), false);

    assertThat(call.outcome).succeedsWithin(TIMEOUT).isEqualTo("disconnected");
    loop.execute(call.stream::close);
  }
}
