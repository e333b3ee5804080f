package io.quorate.client.watch;

import io.quorate.api.Api;
import io.quorate.client.KeyValue;
import io.quorate.model.Bytes;
import java.util.Optional;

/**
 * One change of one key.
 *
 * @param type kind of the change
 * @param kv key and value after the change; a deletion sets only key and mod revision
 * @param previous key and value before the change, if requested, if the key existed, and if that
 *     version is not compacted
 */
@Api
public record WatchEvent(Type type, KeyValue kv, Optional<KeyValue> previous) {
  /** Kind of a change. */
  public enum Type {
    PUT,
    DELETE
  }

  public Bytes key() {
    return kv.key();
  }

  /** Returns the revision of the change. */
  public long revision() {
    return kv.modRevision();
  }

  /** Returns whether the change created the key. */
  public boolean isCreate() {
    return type == Type.PUT && kv.createRevision() == kv.modRevision() && kv.version() == 1;
  }
}
