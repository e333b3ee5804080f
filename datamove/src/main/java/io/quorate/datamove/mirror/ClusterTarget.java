package io.quorate.datamove.mirror;

import io.quorate.client.QuorateClient;
import io.quorate.datamove.auth.AuthTarget;

/** Another Quorate cluster as target. Not thread-safe. */
public final class ClusterTarget extends GuardedTarget implements MirrorTarget {
  private final QuorateClient client;
  private final QuorateRequests requests;

  public ClusterTarget(QuorateClient client) {
    this(client, new QuorateRequests(client));
  }

  private ClusterTarget(QuorateClient client, QuorateRequests requests) {
    super(requests);
    this.client = client;
    this.requests = requests;
  }

  @Override
  public long cluster() {
    // The id is known from the first response on.
    client.placement().oracle().current().join();
    return client.placement().keyspaceId().join();
  }

  @Override
  public boolean isAuthEnabled() {
    return new AuthTarget(client).isEnabled();
  }

  @Override
  public void close() {
    release();
    requests.unlock();
  }
}
