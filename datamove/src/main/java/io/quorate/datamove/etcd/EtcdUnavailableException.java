package io.quorate.datamove.etcd;

import io.quorate.api.Api;

/**
 * An etcd cluster did not execute a request, or did not say so, for a reason that can end by
 * itself.
 */
@Api
public final class EtcdUnavailableException extends RuntimeException {
  public EtcdUnavailableException(String message) {
    super(message);
  }
}
