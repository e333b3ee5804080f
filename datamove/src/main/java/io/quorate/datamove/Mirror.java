package io.quorate.datamove;

import io.quorate.client.KvClient;
import io.quorate.client.QuorateClient;
import io.quorate.datamove.etcd.EtcdClient;
import io.quorate.datamove.mirror.ClusterTarget;
import io.quorate.datamove.mirror.EtcdTarget;
import io.quorate.datamove.mirror.MirrorLoop;
import io.quorate.datamove.mirror.MirrorTarget;
import io.quorate.datamove.mirror.NamespaceMirrors;
import io.quorate.datamove.transfer.CopyScope;
import io.quorate.datamove.transfer.ProgressListener;
import io.quorate.model.Bytes;
import java.time.Duration;
import java.util.Optional;

/**
 * Keeps a copy of keys in another cluster, where they get new revisions. A mirror of all keys
 * covers all namespaces, also later ones, unless the source is the client of a tenant or of a named
 * namespace. Used once. Not thread-safe.
 */
public final class Mirror {
  private final KvClient source;
  private final MirrorTarget target;
  private final Optional<KvClient> targetClient;
  private Bytes prefix = Bytes.EMPTY;
  private Bytes into = Bytes.EMPTY;
  private Optional<Long> equalAt = Optional.empty();
  private String name = "default";
  private Duration keepHistory = Duration.ofHours(6);
  private boolean withoutAuth;
  private boolean allNamespaces;
  private ProgressListener listener = new ProgressListener() {};

  private Mirror(KvClient source, MirrorTarget target, Optional<KvClient> targetClient) {
    this.targetClient = targetClient;
    this.source = source;
    this.target = target;
  }

  /**
   * Prepares a mirror of all keys into a Quorate cluster or a prefix view. Its checkpoint is
   * outside of the view.
   */
  public static Mirror of(KvClient source, KvClient target) {
    return new Mirror(source, new ClusterTarget(target.base()), Optional.of(target));
  }

  /** Prepares a mirror of all keys into an etcd cluster. */
  public static Mirror of(KvClient source, EtcdClient target) {
    return new Mirror(source, new EtcdTarget(target), Optional.empty());
  }

  /** Names the mirror among those into the target. Default: {@code default}. */
  public Mirror name(String name) {
    this.name = name;
    return this;
  }

  /** Sets how long a stopped run can be continued, at most a day. Default: 6 hours. */
  public Mirror keepHistory(Duration keepHistory) {
    this.keepHistory = keepHistory;
    return this;
  }

  /**
   * Sets whether to accept a target without authentication although the source requires it.
   * Default: false.
   */
  public Mirror withoutAuth(boolean withoutAuth) {
    this.withoutAuth = withoutAuth;
    return this;
  }

  /** Sets the receiver of the progress. Default: none. */
  public Mirror listener(ProgressListener listener) {
    this.listener = listener;
    return this;
  }

  /** Copies only the keys with a prefix, which {@code into} replaces in the target. */
  public Mirror prefix(Bytes prefix, Bytes into) {
    this.prefix = prefix;
    this.into = into;
    return this;
  }

  /** Sets whether a mirror of a prefix covers all namespaces too. Default: false. */
  public Mirror allNamespaces(boolean allNamespaces) {
    this.allNamespaces = allNamespaces;
    return this;
  }

  /**
   * Omits the first copy: the target has the same keys already, as of this revision of the source.
   */
  public Mirror fromRevision(long revision) {
    this.equalAt = Optional.of(revision);
    return this;
  }

  /**
   * Runs until the thread is interrupted, or the mirror cannot continue. A later mirror with the
   * same name continues.
   */
  public void run() throws InterruptedException {
    MirrorLoop.Settings settings = new MirrorLoop.Settings(
        name,
        source.prefix().concat(prefix),
        targetClient.map(KvClient::prefix).orElse(Bytes.EMPTY).concat(into),
        keepHistory,
        equalAt,
        withoutAuth);
    if ((allNamespaces || prefix.isEmpty()) && CopyScope.of(source).all()) {
      Optional<QuorateClient> operator = targetClient
          .filter(to -> equalAt.isEmpty() && CopyScope.of(to).all())
          .map(KvClient::base);
      new NamespaceMirrors(source.base(), target, operator, settings, listener).run();
    } else {
      new MirrorLoop(source.base(), target, settings, listener).run();
    }
  }
}
