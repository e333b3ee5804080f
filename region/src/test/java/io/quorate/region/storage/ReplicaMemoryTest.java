package io.quorate.region.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.memory.RequestMemory;
import io.quorate.memory.RequestMemory.State;
import io.quorate.model.Bytes;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.region.storage.cache.NewestCache;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaMemoryTest {
  @Test
  void aSplitNeedsMemoryForItsBordersInTheShareOfItsTenant() {
    RequestMemory accounts = RequestMemory.ofHeap();
    ReplicaMemory memory = new ReplicaMemory(accounts, List.of(), new NewestCache(0));
    List<Bytes> shortKey = List.of(Bytes.utf8("k"));
    List<Bytes> longKey = List.of(Bytes.wrap(new byte[20_000]));
    accounts.of(1).pool(State.REPLICAS).add(accounts.of(1).pool(State.REPLICAS).free() - 100_000);

    assertThat(memory.admitsSplit(1, shortKey)).isTrue();
    assertThat(memory.admitsSplit(1, longKey)).isFalse();
    assertThat(memory.admitsSplit(2, longKey)).isTrue();

    accounts.pool(State.REPLICAS).add(accounts.pool(State.REPLICAS).limit());
    assertThat(memory.admitsSplit(2, shortKey)).isFalse();
    assertThat(memory.admitsSplit(NamespaceKeys.DEFAULT, longKey)).isTrue();
  }
}
