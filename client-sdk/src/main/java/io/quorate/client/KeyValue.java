package io.quorate.client;

import io.quorate.api.Api;
import io.quorate.model.Bytes;
import java.util.Optional;

/**
 * One version of a key.
 *
 * @param key the key
 * @param value the value; empty in responses with keys only
 * @param createRevision revision of the write that created the key, after its last deletion
 * @param modRevision revision of the write that created this version
 * @param version number of writes since the key was created; 1 for the first one
 * @param lease id of the attached lease; 0 if none
 * @param ttlMillis time after the write of this version at which the key is deleted; 0 if it has no
 *     time to live
 */
@Api
public record KeyValue(
    Bytes key,
    Bytes value,
    long createRevision,
    long modRevision,
    long version,
    long lease,
    long ttlMillis) {
  /** Creates a version without a time to live. */
  public KeyValue(
      Bytes key, Bytes value, long createRevision, long modRevision, long version, long lease) {
    this(key, value, createRevision, modRevision, version, lease, 0);
  }
  /** Converts a message from a store. */
  public static KeyValue of(io.quorate.proto.KeyValue message) {
    return new KeyValue(
        Bytes.of(message.getKey()),
        Bytes.of(message.getValue()),
        message.getCreateRevision(),
        message.getModRevision(),
        message.getVersion(),
        message.getLease(),
        message.getTtlMs());
  }

  /** Returns a copy with another lease. */
  public KeyValue withLease(long other) {
    return new KeyValue(key, value, createRevision, modRevision, version, other, ttlMillis);
  }

  /** Returns a copy without the value. */
  public KeyValue withoutValue() {
    return new KeyValue(key, Bytes.EMPTY, createRevision, modRevision, version, lease, ttlMillis);
  }

  /** Returns a copy with another key. */
  public KeyValue withKey(Bytes other) {
    return new KeyValue(other, value, createRevision, modRevision, version, lease, ttlMillis);
  }

  /**
   * Returns the options of a put that gives a key the lease or the time to live of this version.
   */
  public PutOptions putOptions() {
    return new PutOptions(lease, false, false, false, Optional.empty(), ttlMillis);
  }
}
