package io.quorate.datamove;

import io.quorate.client.QuorateClient;
import io.quorate.datamove.etcd.EtcdClient;
import io.quorate.datamove.migrate.EtcdSource;
import io.quorate.datamove.migrate.MigrationLoop;
import io.quorate.datamove.transfer.ProgressListener;
import java.time.Duration;

/**
 * Copies a running etcd cluster into a new cluster with its revisions, and follows its changes. Not
 * thread-safe.
 */
public final class Migration {
  private final EtcdClient source;
  private final QuorateClient target;
  private boolean cutOver;
  private int parallel = 4;
  private Duration keepHistory = Duration.ofHours(24);
  private Duration gatewayTimeout = Duration.ofSeconds(10);
  private boolean withoutAuth;
  private ProgressListener listener = new ProgressListener() {};

  private Migration(EtcdClient source, QuorateClient target) {
    this.source = source;
    this.target = target;
  }

  /** Prepares to start or continue a migration. */
  public static Migration of(EtcdClient source, QuorateClient target) {
    return new Migration(source, target);
  }

  /** Sets whether to open the new cluster as soon as it has all changes. Default: false. */
  public Migration cutOver(boolean cutOver) {
    this.cutOver = cutOver;
    return this;
  }

  /** Sets the number of pages that are copied at the same time. Default: 4. */
  public Migration parallel(int parallel) {
    this.parallel = parallel;
    return this;
  }

  /** Sets how long a stopped run can be continued, at most a day. Default: 24 hours. */
  public Migration keepHistory(Duration keepHistory) {
    this.keepHistory = keepHistory;
    return this;
  }

  /** Sets how long the cut-over waits for calls in progress at the gateways. Default: 10 s. */
  public Migration gatewayTimeout(Duration gatewayTimeout) {
    this.gatewayTimeout = gatewayTimeout;
    return this;
  }

  /**
   * Sets whether to leave out users and roles, and to accept a target without authentication.
   * Default: false.
   */
  public Migration withoutAuth(boolean withoutAuth) {
    this.withoutAuth = withoutAuth;
    return this;
  }

  /** Sets the receiver of the progress. Default: none. */
  public Migration listener(ProgressListener listener) {
    this.listener = listener;
    return this;
  }

  /**
   * Runs until the new cluster is open, the thread is interrupted, or the migration cannot
   * continue.
   *
   * @return the last revision of etcd
   */
  public long run() throws InterruptedException {
    MigrationLoop.Settings settings =
        new MigrationLoop.Settings(cutOver, parallel, keepHistory, gatewayTimeout, withoutAuth);
    return new MigrationLoop(new EtcdSource(source), target, settings, listener)
        .run()
        .revision();
  }
}
