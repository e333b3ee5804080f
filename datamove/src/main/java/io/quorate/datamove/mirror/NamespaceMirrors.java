package io.quorate.datamove.mirror;

import io.quorate.api.Internal;
import io.quorate.client.QuorateClient;
import io.quorate.datamove.auth.AuthTarget;
import io.quorate.datamove.backup.NamespaceCopies;
import io.quorate.datamove.transfer.EachNamespace;
import io.quorate.datamove.transfer.ProgressListener;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.NamespaceInfo;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs a mirror for each namespace of a cluster, also for later ones, and reports their greatest
 * lag. Used once. Blocks.
 *
 * @hidden
 */
@Internal
public final class NamespaceMirrors {
  private final QuorateClient source;
  private final MirrorTarget first;
  private final Optional<QuorateClient> operator;
  private final MirrorLoop.Settings settings;
  private final ProgressListener listener;
  private final WorstLag lag = new WorstLag();

  /**
   * Creates the mirrors.
   *
   * @param first the target of {@code default}
   * @param operator creates the other namespaces in the target; empty if the target cannot hold
   *     them
   */
  public NamespaceMirrors(
      QuorateClient source,
      MirrorTarget first,
      Optional<QuorateClient> operator,
      MirrorLoop.Settings settings,
      ProgressListener listener) {
    this.source = source;
    this.first = first;
    this.operator = operator;
    this.settings = settings;
    this.listener = listener;
  }

  /** Runs until the thread is interrupted or the mirror of {@code default} cannot continue. */
  public void run() throws InterruptedException {
    try {
      if (operator.isEmpty() && source.namespaces().list().join().size() > 1) {
        throw onlyOne();
      }
      // Before a tenant is copied: the cluster may have been promoted.
      new MirrorSink(source, first, settings, source.placement().keyspaceId().join())
          .requireSameSource();
    } catch (RuntimeException e) {
      first.close();
      throw e;
    }
    new EachNamespace(source, listener::onLine, this::mirror)
        .run(listed ->
            lag.report(listed.covered().stream().map(NamespaceInfo::getName).toList(), listener));
  }

  private static IllegalArgumentException onlyOne() {
    return new IllegalArgumentException(
        "the cluster has several namespaces, and this mirror can copy only one: choose it with --namespace, such as 'default'");
  }

  private void mirror(NamespaceInfo info, QuorateClient client, Consumer<String> lines)
      throws InterruptedException {
    boolean tenant = info.getId() != NamespaceKeys.DEFAULT;
    try (WorstLag.Feed feed =
        lag.open(info.getName(), tenant ? ProgressListener.ofLines(lines) : listener)) {
      if (tenant) {
        mirrorTenant(info.getName(), client, feed);
      } else {
        new MirrorLoop(source, first, settings, feed).run();
      }
    }
  }

  private void mirrorTenant(String name, QuorateClient client, ProgressListener feed)
      throws InterruptedException {
    QuorateClient to = operator.orElseThrow(NamespaceMirrors::onlyOne);
    boolean closedTarget = new AuthTarget(to).isEnabled();
    if (!closedTarget && !settings.withoutAuth() && new AuthTarget(source).isEnabled()) {
      throw AuthTarget.openTarget();
    }
    new NamespaceCopies(to).createIfMissing(name);
    // Without a port, only the operator and its own users reach a namespace.
    boolean closed = closedTarget
        && to.namespaces().show(name).join().getInfo().getSettings().getPort() == 0;
    try (QuorateClient copy = to.namespace(name)) {
      new MirrorLoop(
              client,
              new ClusterTarget(copy),
              new MirrorLoop.Settings(
                  settings.name(),
                  settings.prefix(),
                  settings.into(),
                  settings.keepHistory(),
                  Optional.empty(),
                  settings.withoutAuth() || closed),
              feed)
          .run();
    }
  }
}
