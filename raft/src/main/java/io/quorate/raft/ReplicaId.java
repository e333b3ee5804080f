package io.quorate.raft;

/**
 * Identifies one replica of a group by its store and a number that is never reused. It never
 * contains an address.
 *
 * @param store the store's id, greater than 0
 * @param replica 1 to 2^31-1
 */
public record ReplicaId(long store, long replica) {
  @Override
  public String toString() {
    return "s" + store + "/r" + replica;
  }
}
