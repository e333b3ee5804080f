package io.quorate.client.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.KeyValue;
import io.quorate.client.placement.PlacementException;
import io.quorate.client.retry.Backoff;
import io.quorate.client.watch.WatchEvent;
import io.quorate.model.Bytes;
import io.quorate.proto.PlacementError;
import io.quorate.testing.Seeds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The loop with a scripted feed and a scripted sink. */
class ChangeSinkLoopTest {
  /** Revision of the copy. */
  private static final long COPY = 10;

  private static final long LAST = 60;
  private static final ChangeSinkOptions OPTIONS =
      ChangeSinkOptions.DEFAULT.withBatches(7, 1 << 20).withLinger(Duration.ofMillis(1));

  /**
   * Keys 1 to 10 as of revision 10, and then one put per revision up to 60; ends the loop there.
   */
  private static final class ScriptedFeed implements ChangeSource {
    private final ScriptedSink sink;
    private Checkpoint position;

    private ScriptedFeed(ScriptedSink sink, Optional<Checkpoint> start) {
      this.sink = sink;
      this.position = start.orElse(Checkpoint.copy(COPY, Bytes.EMPTY));
    }

    @Override
    public Optional<ChangeBatch> poll(Duration timeout) {
      long next = position.copyFrom().map(ScriptedFeed::number).orElse(position.revision()) + 1;
      ChangeBatch batch;
      if (!position.isCopied()) {
        batch = next > COPY
            ? new ChangeBatch(List.of(), List.of(), Checkpoint.after(COPY))
            : new ChangeBatch(
                List.of(kv(next)), List.of(), Checkpoint.copy(COPY, kv(next).key()));
      } else if (next > LAST) {
        if (timeout.compareTo(OPTIONS.linger()) <= 0) {
          return Optional.empty();
        }
        throw new Ended();
      } else {
        WatchEvent put = new WatchEvent(WatchEvent.Type.PUT, kv(next), Optional.empty());
        batch = new ChangeBatch(List.of(), List.of(put), Checkpoint.after(next));
      }
      position = batch.checkpoint();
      return Optional.of(batch);
    }

    private static long number(Bytes key) {
      return key.isEmpty() ? 0 : Long.parseLong(key.toUtf8());
    }

    @Override
    public void commit(Checkpoint checkpoint) {
      assertThat(sink.checkpoint).as("stored before it is committed").contains(checkpoint);
    }

    @Override
    public void end() {}

    @Override
    public void close() {}
  }

  private static final class Ended extends RuntimeException {}

  private static KeyValue kv(long number) {
    return new KeyValue(
        Bytes.utf8(String.format(Locale.ROOT, "%03d", number)),
        Bytes.utf8("v"),
        number,
        number,
        1,
        0);
  }

  private enum Outcome {
    STORED,
    FAILED,
    STORED_BUT_FAILED,
    CRASHED,
    STORED_BUT_CRASHED
  }

  private static final List<Outcome> OUTCOMES = List.of(Outcome.values());

  /** A transactional store whose writes end as the test wants. */
  private static class ScriptedSink implements ChangeSink {
    private final List<Long> numbers = new ArrayList<>();
    private Optional<Checkpoint> checkpoint = Optional.empty();

    Outcome next() {
      return Outcome.STORED;
    }

    @Override
    public Optional<Checkpoint> resume() throws IOException {
      return checkpoint;
    }

    @Override
    public void store(ChangeBatch batch) throws IOException {
      Outcome outcome = next();
      if (outcome != Outcome.FAILED && outcome != Outcome.CRASHED) {
        batch.copied().forEach(kv -> numbers.add(kv.modRevision()));
        batch.changes().forEach(event -> numbers.add(event.revision()));
        checkpoint = Optional.of(batch.checkpoint());
      }
      switch (outcome) {
        case STORED -> {}
        case FAILED, STORED_BUT_FAILED -> throw new IOException("scripted");
        case CRASHED, STORED_BUT_CRASHED -> throw new IllegalStateException("scripted crash");
      }
    }

    @Override
    public void close() {}
  }

  private static ChangeSinkLoop loop(ScriptedSink sink, ChangeSinkOptions options) {
    return new ChangeSinkLoop(
        start -> new ScriptedFeed(sink, start),
        sink,
        options,
        failure -> {},
        new Backoff(1, 1),
        Duration.ofMinutes(1));
  }

  private static Long[] all() {
    return LongStream.rangeClosed(1, LAST).boxed().toArray(Long[]::new);
  }

  @Seeds(200)
  void everyChangeIsStoredOnceAndInOrder(long seed) throws Exception {
    Random random = new Random(seed);
    ScriptedSink sink = new ScriptedSink() {
      @Override
      Outcome next() {
        return random.nextInt(3) > 0
            ? Outcome.STORED
            : OUTCOMES.get(random.nextInt(OUTCOMES.size()));
      }

      @Override
      public Optional<Checkpoint> resume() throws IOException {
        if (random.nextInt(4) == 0) {
          throw new IOException("scripted");
        }
        return super.resume();
      }
    };
    boolean ended = false;
    while (!ended) {
      try {
        loop(sink, OPTIONS).run();
      } catch (Ended e) {
        ended = true;
      } catch (IllegalStateException e) {
        assertThat(e).hasMessage("scripted crash");
      }
    }
    assertThat(sink.numbers).containsExactly(all());
  }

  @Test
  void aSinkThatFailsForTooLongEndsTheLoopWithItsReason() {
    ScriptedSink sink = new ScriptedSink() {
      @Override
      Outcome next() {
        return Outcome.FAILED;
      }
    };
    assertThatThrownBy(
            () -> loop(sink, OPTIONS.withRetryFor(Duration.ofMillis(20))).run())
        .isInstanceOf(ChangeSinkException.class)
        .hasMessageMatching("the sink failed \\d+ times, the last time: scripted");
    assertThat(sink.numbers).isEmpty();
  }

  @Test
  void anotherWriterIsDetectedAfterAFailure() {
    ScriptedSink sink = new ScriptedSink() {
      @Override
      public void store(ChangeBatch batch) throws IOException {
        super.store(batch);
        super.checkpoint = Optional.of(Checkpoint.after(1_000));
        throw new IOException("scripted");
      }
    };
    assertThatThrownBy(() -> loop(sink, OPTIONS).run())
        .isInstanceOf(ChangeSinkException.class)
        .hasMessageContaining("another process wrote to the sink: its checkpoint is 1000");
  }

  @Test
  void aCopyAloneEndsWhenItIsComplete() throws Exception {
    ScriptedSink sink = new ScriptedSink();
    loop(sink, OPTIONS.withCopyOnly(true)).run();
    assertThat(sink.numbers).hasSize((int) COPY);
    assertThat(sink.checkpoint).contains(Checkpoint.after(COPY));
  }

  @Test
  void anOutageOfTheClusterAtTheStartIsWaitedOut() throws Exception {
    ScriptedSink sink = new ScriptedSink();
    List<IOException> retries = new ArrayList<>();
    new ChangeSinkLoop(
            start -> {
              if (retries.size() < 3) {
                throw new CompletionException(
                    new PlacementException(PlacementError.Code.UNAVAILABLE, "no leader"));
              }
              return new ScriptedFeed(sink, start);
            },
            sink,
            OPTIONS.withCopyOnly(true),
            retries::add,
            new Backoff(1, 1),
            Duration.ofMinutes(1))
        .run();
    assertThat(sink.checkpoint).contains(Checkpoint.after(COPY));
  }

  @Test
  void aFeedThatDeliversNothingEndsTheLoop() {
    ChangeSource silent = new ChangeSource() {
      @Override
      public Optional<ChangeBatch> poll(Duration timeout) {
        return Optional.empty();
      }

      @Override
      public void commit(Checkpoint checkpoint) {}

      @Override
      public void end() {}

      @Override
      public void close() {}
    };
    assertThatThrownBy(new ChangeSinkLoop(
            start -> silent,
            new ScriptedSink(),
            OPTIONS,
            failure -> {},
            new Backoff(1, 1),
            Duration.ofMillis(10))::run)
        .isInstanceOf(ChangeSinkException.class)
        .hasMessageContaining("no changes and no progress");
  }
}
