package io.quorate.datamove.mirror;

import io.quorate.datamove.etcd.EtcdClient;

/** An etcd cluster as target. Not thread-safe. */
public final class EtcdTarget extends GuardedTarget implements MirrorTarget {
  private final EtcdClient etcd;
  private final EtcdRequests requests;

  /**
   * Creates a target.
   *
   * @param etcd not closed with the target
   */
  public EtcdTarget(EtcdClient etcd) {
    this(etcd, new EtcdRequests(etcd));
  }

  private EtcdTarget(EtcdClient etcd, EtcdRequests requests) {
    super(requests);
    this.etcd = etcd;
    this.requests = requests;
  }

  @Override
  public long cluster() {
    return requests.cluster();
  }

  @Override
  public boolean isAuthEnabled() {
    return etcd.isAuthEnabled();
  }

  @Override
  public void close() {
    release();
    requests.close();
  }
}
