package io.quorate.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.concurrent.Futures;
import java.io.IOException;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** Each test has a failure of its own class, since the log omits a repeated one. */
@Isolated("changes the level of a logger")
class IgnoredFuturesTest {
  /** Returns the level and the failure of each line that the action logs. */
  private static List<String> logOf(Runnable action) {
    Logger logger = (Logger) LoggerFactory.getLogger(Futures.class);
    Level before = logger.getLevel();
    String thread = Thread.currentThread().getName();
    ListAppender<ILoggingEvent> log = new ListAppender<>() {
      @Override
      protected void append(ILoggingEvent event) {
        if (event.getThreadName().equals(thread)) {
          super.append(event);
        }
      }
    };
    log.start();
    logger.addAppender(log);
    logger.setLevel(Level.DEBUG);
    try {
      action.run();
    } finally {
      logger.setLevel(before);
      logger.detachAppender(log);
    }
    return log.list.stream()
        .map(event -> event.getLevel() + " " + event.getThrowableProxy().getMessage())
        .toList();
  }

  @Test
  void aDefectInAnEarlierStageIsAnError() {
    CompletableFuture<String> first = new CompletableFuture<>();
    Futures.ignore(first.thenApply(String::strip));

    assertThat(logOf(() -> first.completeExceptionally(new ArithmeticException("overflow"))))
        .containsExactly("ERROR overflow");
  }

  @Test
  void anExpectedFailureIsLoggedAtDebugLevel() {
    assertThat(logOf(() -> Futures.ignore(CompletableFuture.failedFuture(new IOException("cut")))))
        .containsExactly("DEBUG cut");
  }

  @Test
  void onlyTheFailureOfAnActionIsLoggedAndNotTheOneItHandles() {
    CompletableFuture<String> failed = CompletableFuture.failedFuture(new IOException("handled"));

    assertThat(logOf(() -> Futures.onComplete(failed, (value, failure) -> {
          throw new NoSuchElementException("in the action");
        })))
        .containsExactly("ERROR in the action");
  }

  @Test
  void onlyAFailedOperationOfAChannelIsLogged() {
    EmbeddedChannel channel = new EmbeddedChannel();

    assertThat(logOf(() -> {
          ChannelFutures.ignore(channel.voidPromise());
          ChannelFutures.ignore(channel.newSucceededFuture());
          ChannelFutures.ignore(channel.newFailedFuture(new ClassCastException("wrong message")));
        }))
        .containsExactly("ERROR wrong message");
    channel.finishAndReleaseAll();
  }
}
