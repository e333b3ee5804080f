package io.quorate.datamove.etcd;

import io.quorate.api.Internal;
import io.quorate.client.KeyValue;
import io.quorate.model.Bytes;

/**
 * Converts messages of etcd's API. Pure.
 *
 * @hidden
 */
@Internal
public final class EtcdMessages {
  private EtcdMessages() {}

  public static KeyValue keyValue(io.quorate.proto.etcd.mvcc.KeyValue message) {
    return new KeyValue(
        Bytes.of(message.getKey()),
        Bytes.of(message.getValue()),
        message.getCreateRevision(),
        message.getModRevision(),
        message.getVersion(),
        message.getLease());
  }
}
