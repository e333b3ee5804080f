package io.quorate.bench.ycsb;

import io.quorate.cli.option.ConnectionOptions;
import java.util.Properties;

/** YCSB binding of the Java SDK. It connects by the properties of {@link ConnectionOptions}. */
public final class QuorateYcsb extends RecordBinding {
  /** YCSB property: PD addresses. */
  public static final String PLACEMENT = ConnectionOptions.PD;

  @Override
  AsyncStore open(Properties properties) {
    return forThreads(ConnectionOptions.of(properties));
  }

  /** As in the SDK's blocking client, the I/O thread wakes a waiting thread directly. */
  static AsyncStore forThreads(ConnectionOptions connection) {
    return new AsyncStore.Sdk(
        connection.open(config -> config.withCallbackExecutor(Runnable::run)));
  }
}
