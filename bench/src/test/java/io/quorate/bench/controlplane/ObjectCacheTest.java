package io.quorate.bench.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.proto.etcd.mvcc.Event;
import io.quorate.proto.etcd.mvcc.KeyValue;
import org.junit.jupiter.api.Test;

class ObjectCacheTest {
  private static final Resource PODS = new Resource("/pods/", 3, 16);

  private final ObjectCache cache = new ObjectCache(PODS);

  @Test
  void eventsInOrderLeadToTheList() {
    assertThat(cache.apply(put(5).build())).isTrue();
    assertThat(cache.apply(put(6).setPrevKv(kv(5)).build())).isTrue();
    ObjectCache listed = new ObjectCache(PODS);
    assertThat(cache.differences(listed)).isOne();
    assertThat(
            cache.apply(put(7).setType(Event.EventType.DELETE).setPrevKv(kv(6)).build()))
        .isTrue();
    assertThat(cache.differences(listed)).isZero();
  }

  @Test
  void missingRepeatedAndWrongEventsShow() {
    cache.put(kv(5));
    assertThat(cache.copy().apply(put(7).setPrevKv(kv(6)).build()))
        .as("missing event")
        .isFalse();
    assertThat(cache.copy().apply(put(5).setPrevKv(kv(4)).build()))
        .as("repeated event")
        .isFalse();
    assertThat(cache.copy().apply(put(6).build())).as("no previous value").isFalse();
    KeyValue otherValue = kv(4).toBuilder().setModRevision(5).build();
    assertThat(cache.copy().apply(put(6).setPrevKv(otherValue).build()))
        .as("wrong previous value")
        .isFalse();
  }

  private static Event.Builder put(long revision) {
    return Event.newBuilder().setKv(kv(revision));
  }

  private static KeyValue kv(long revision) {
    return KeyValue.newBuilder()
        .setKey(PODS.key(2))
        .setModRevision(revision)
        .setValue(ByteString.copyFromUtf8("value " + revision))
        .build();
  }
}
