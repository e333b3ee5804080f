package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.spi.FilterReply;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

class LoggingTest {
  private static boolean isReported(Logger of, Throwable thrown) {
    LogRecord reported = new LogRecord(Level.SEVERE, "Exception while executing runnable");
    reported.setThrown(thrown);
    return Objects.requireNonNull(of.getFilter()).isLoggable(reported);
  }

  /** Any client can send such bytes at any rate. */
  @Test
  void bytesThatAreNoMessageFillNoLog() {
    Logging.configure(List.of());
    Logger calls = Logger.getLogger("io.grpc.internal.SerializeReentrantCallsDirectExecutor");
    assertThat(isReported(calls, Status.INTERNAL.asRuntimeException())).isFalse();
    assertThat(isReported(calls, new IllegalStateException("a mistake in a service")))
        .isTrue();
    assertThat(Logger.getLogger("io.grpc.netty.shaded.io.grpc.netty.NettyServerTransport")
            .isLoggable(Level.INFO))
        .isFalse();
  }

  @Test
  void aLeaderThatStepsDownIsNoError() {
    assertThat(afterFailedChange("Status[EPERM<1008>: Leader stepped down]"))
        .isEqualTo(FilterReply.DENY);
    assertThat(afterFailedChange("Status[EIO<1014>: Corrupted LogStorage]"))
        .isEqualTo(FilterReply.NEUTRAL);
  }

  private static FilterReply afterFailedChange(String status) {
    LoggingEvent event = new LoggingEvent();
    event.setMessage("Fail to run ConfigurationChangeDone, status: {}.");
    event.setArgumentArray(new Object[] {status});
    return new JraftLogFilter().decide(event);
  }

  @Test
  void shortCommandsLogOnlyErrors() {
    PrintStream original = System.err;
    ByteArrayOutputStream logged = new ByteArrayOutputStream();
    System.setErr(new PrintStream(logged, true, StandardCharsets.UTF_8));
    try {
      var logger = new ErrorLogProvider().getLoggerFactory().getLogger("io.quorate.Sample");
      logger.warn("hidden");
      logger.error("region={} failed", 7, new IllegalStateException("cause"));
    } finally {
      System.setErr(original);
    }
    assertThat(logged.toString(StandardCharsets.UTF_8))
        .contains(" ERROR Sample region=7 failed", "IllegalStateException: cause")
        .doesNotContain("hidden");
  }

  @Test
  void aClientThatDisconnectsLeavesNoStackTrace() throws ClassNotFoundException {
    Logging.configure(List.of());
    Logger streams = Logger.getLogger(
        Class.forName("io.grpc.netty.shaded.io.grpc.netty.NettyServerHandler").getName());
    assertThat(isReported(
            streams,
            Http2Exception.streamError(
                3, Http2Error.STREAM_CLOSED, "Stream closed before write could take place")))
        .isFalse();
    assertThat(isReported(
            streams,
            Http2Exception.streamError(
                3, Http2Error.INTERNAL_ERROR, new IOException("Broken pipe"), "write")))
        .isFalse();
    assertThat(isReported(streams, new IllegalStateException("a mistake"))).isTrue();
  }
}
