package io.quorate.client.store;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Maps request ids to sent requests. Ids are assigned so that each has its own slot, and are never
 * reused. Confined to the connection's loop.
 */
final class InFlight {
  private final @Nullable StoreCall[] slots;
  private final int mask;
  private long lastId;
  private int size;

  /** Creates a map for at least {@code capacity} requests. */
  InFlight(int capacity) {
    int length = Integer.highestOneBit(Math.max(2, capacity - 1)) * 2;
    this.slots = new StoreCall[length];
    this.mask = length - 1;
  }

  int size() {
    return size;
  }

  /** Assigns an id to a request and adds it. There must be a free slot. */
  long add(StoreCall call) {
    if (size == slots.length) {
      throw new IllegalStateException("more than " + size + " requests in flight");
    }
    do {
      lastId++;
    } while (slots[(int) lastId & mask] != null);
    slots[(int) lastId & mask] = call;
    call.requestId = lastId;
    size++;
    return lastId;
  }

  /** Removes and returns the request with the id; null if there is none. */
  @Nullable
  StoreCall remove(long id) {
    StoreCall call = slots[(int) id & mask];
    if (call == null || call.requestId != id) {
      return null;
    }
    slots[(int) id & mask] = null;
    size--;
    return call;
  }

  /** Calls the action for every request. The action may remove it. */
  void forEach(Consumer<StoreCall> action) {
    for (StoreCall call : slots) {
      if (call != null) {
        action.accept(call);
      }
    }
  }
}
