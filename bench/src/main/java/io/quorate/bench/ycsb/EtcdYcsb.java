package io.quorate.bench.ycsb;

import io.quorate.cli.option.ConnectionOptions;
import java.util.Properties;

/**
 * YCSB binding of etcd's API. It takes the user, the timeout and the certificates from the
 * properties of {@link ConnectionOptions}.
 */
public final class EtcdYcsb extends RecordBinding {
  /** YCSB property: client addresses of the servers. */
  public static final String ENDPOINTS = "etcd.endpoints";

  @Override
  AsyncStore open(Properties properties) {
    return new EtcdStore(properties.getProperty(ENDPOINTS, ""), ConnectionOptions.of(properties));
  }
}
