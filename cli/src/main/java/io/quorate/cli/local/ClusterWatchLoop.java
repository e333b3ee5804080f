package io.quorate.cli.local;

import io.quorate.auth.ClusterKey;
import io.quorate.client.Credentials;
import io.quorate.embedded.NotServingException;
import io.quorate.embedded.ReadinessLoop;
import java.time.Duration;

/**
 * Waits until a local cluster is ready, or until one of its processes has died. Blocks the
 * command's thread.
 *
 * @param cluster directory of the cluster
 * @param layout its processes
 */
public record ClusterWatchLoop(ClusterHost cluster, ClusterLayout layout) {
  public void awaitServing(Duration timeout) {
    new ReadinessLoop(
            layout.pdAddresses(),
            layout
                .keyFile()
                .map(cluster.directory()::resolve)
                .map(ClusterKey::read)
                .map(Credentials::system))
        .awaitStarted(timeout, this::giveUpIfOneDied, this::storeProblem);
  }

  private String storeProblem() {
    for (int store = 1; store <= layout.stores(); store++) {
      String problem = HealthPage.problem(layout.storeMetrics(store), "exclude=NOSPACE");
      if (!problem.isEmpty()) {
        return layout.storeName(store) + ": " + problem;
      }
    }
    return "";
  }

  private void giveUpIfOneDied() {
    for (String name : layout.names()) {
      ProcessHost process = cluster.process(name);
      if (process.running().isEmpty()) {
        throw new NotServingException(
            name + " did not start: " + process.lastLogLine() + " (see " + process.logFile() + ")");
      }
    }
  }
}
