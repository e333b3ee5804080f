package io.quorate.store;

/** Requests ids through a store, since PD gives them only to the processes of its cluster. */
public final class StoreIds {
  private StoreIds() {}

  /** Returns the last of the new ids. */
  public static long allocate(StoreNode store, int count) {
    return store.placement().allocateIds(count).join();
  }
}
