package io.quorate.bench.controlplane;

import io.quorate.proto.etcd.mvcc.Event;
import io.quorate.proto.etcd.mvcc.KeyValue;
import java.util.stream.IntStream;

/**
 * What an API server knows of one resource: a list, and the events since then. The previous value
 * in each event must be the cached object, so a missing, repeated or wrong event shows at the next
 * event of its object or at the next list. Not thread-safe.
 */
final class ObjectCache {
  private final Resource resource;
  private final long[] revisions;
  private final int[] valueHashes;

  ObjectCache(Resource resource) {
    this.resource = resource;
    this.revisions = new long[resource.objects()];
    this.valueHashes = new int[resource.objects()];
  }

  ObjectCache copy() {
    ObjectCache copy = new ObjectCache(resource);
    System.arraycopy(revisions, 0, copy.revisions, 0, revisions.length);
    System.arraycopy(valueHashes, 0, copy.valueHashes, 0, valueHashes.length);
    return copy;
  }

  void put(KeyValue kv) {
    set(resource.object(kv.getKey()), kv);
  }

  /** Returns the mod revision of an object, or 0 if it does not exist. */
  long revision(int object) {
    return revisions[object];
  }

  /** Applies an event. Returns whether its previous value was the cached object. */
  boolean apply(Event event) {
    int object = resource.object(event.getKv().getKey());
    KeyValue previous = event.getPrevKv();
    boolean follows = previous.getModRevision() == revisions[object]
        && (!event.hasPrevKv() || previous.getValue().hashCode() == valueHashes[object]);
    if (event.getType() == Event.EventType.DELETE) {
      revisions[object] = 0;
      valueHashes[object] = 0;
    } else {
      set(object, event.getKv());
    }
    return follows;
  }

  /** Returns the number of objects that differ. */
  long differences(ObjectCache other) {
    return IntStream.range(0, revisions.length)
        .filter(object -> revisions[object] != other.revisions[object]
            || valueHashes[object] != other.valueHashes[object])
        .count();
  }

  private void set(int object, KeyValue kv) {
    revisions[object] = kv.getModRevision();
    valueHashes[object] = kv.getValue().hashCode();
  }
}
