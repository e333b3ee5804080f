package io.quorate.cli.server;

import io.quorate.client.trace.ConfiguredTracer;
import io.quorate.store.RequestLogConfig;
import java.time.Duration;
import picocli.CommandLine.Option;

/** What a store logs of its requests. */
final class RequestLogOptions {
  @Option(
      names = "--slow-log",
      paramLabel = "TIME",
      defaultValue = "1s",
      description =
          "Log requests that take longer, with the time of each stage. 0s: none. Default: ${DEFAULT-VALUE}.")
  private Duration slow = Duration.ZERO;

  @Option(
      names = "--audit-writes",
      description =
          "Log each write with its user, keys and result. Default: only administration is logged, by the placement drivers.")
  private boolean writes;

  RequestLogConfig config() {
    return new RequestLogConfig(slow, writes, ConfiguredTracer.get());
  }
}
