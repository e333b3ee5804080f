package io.quorate.cli;

import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Configures the logs on stderr: servers log their work, {@code dev} its warnings, and client
 * commands only errors.
 */
final class Logging {
  /** System property that logback.xml reads. */
  private static final String LEVEL = "quorate.log";

  /** Commands that scripts call often. */
  private static final Set<String> SHORT_COMMANDS = Set.of(
      "get", "put", "del", "range", "txn", "lease", "status", "get-all", "put-all", "add", "min",
      "max", "append");

  /**
   * Keeps a reference, since the JDK forgets the level of an unreferenced logger. This logger warns
   * once for each class of jraft's generated messages, which cannot be avoided.
   */
  private static final Logger PROTOBUF = Logger.getLogger("com.google.protobuf.GeneratedMessage");

  /** At INFO it logs a stack trace for each lost connection. */
  private static final Logger CONNECTIONS = Logger.getLogger("io.grpc.netty");

  /**
   * Logs every exception of a service and every invalid message. They are reported to the sender
   * instead.
   */
  private static final Logger CALLS =
      Logger.getLogger("io.grpc.internal.SerializeReentrantCallsDirectExecutor");

  /**
   * Logs a stack trace for each name that does not resolve. The failed connection is reported
   * anyway.
   */
  private static final Logger CHANNELS = Logger.getLogger("io.grpc.internal.ManagedChannelImpl");

  /**
   * Warns with a stack trace when a client cancels a call or disconnects while a response is
   * written.
   */
  private static final Logger STREAMS =
      Logger.getLogger("io.grpc.netty.shaded.io.grpc.netty.NettyServerHandler");

  private Logging() {}

  /** Configures the loggers. Must be called before the first one is created. */
  static void configure(List<String> arguments) {
    PROTOBUF.setLevel(Level.SEVERE);
    CONNECTIONS.setLevel(Level.WARNING);
    CHANNELS.setFilter(
        record -> !String.valueOf(record.getMessage()).contains("Failed to resolve name"));
    STREAMS.setFilter(record -> !isDisconnection(record.getThrown()));
    CALLS.setFilter(record -> !(record.getThrown() instanceof StatusRuntimeException));
    String wanted = System.getenv("QUORATE_LOG");
    if (wanted != null && !wanted.isBlank()) {
      System.setProperty(LEVEL, wanted);
    } else if (System.getProperty(LEVEL) == null) {
      System.setProperty(LEVEL, defaultLevel(arguments));
      if (!arguments.isEmpty()
          && SHORT_COMMANDS.contains(arguments.get(0))
          && System.getProperty("logback.configurationFile") == null) {
        System.setProperty("slf4j.provider", ErrorLogProvider.class.getName());
        System.setProperty("slf4j.internal.verbosity", "WARN");
      }
    }
  }

  static String defaultLevel(List<String> arguments) {
    if (arguments.indexOf("dev") == 0) {
      return "WARN";
    }
    return arguments.indexOf("run") == 1 ? "INFO" : "ERROR";
  }

  private static boolean isDisconnection(@Nullable Throwable thrown) {
    return thrown != null
        && (thrown instanceof IOException
            || (thrown instanceof Http2Exception http2 && http2.error() == Http2Error.STREAM_CLOSED)
            || isDisconnection(thrown.getCause()));
  }
}
