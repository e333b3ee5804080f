/**
 * The RocksDB of a store. It contains the application's families and, shared by all groups, the
 * Raft log (family {@code log}) and the other Raft state (family {@code raft}). One thread writes
 * for all groups, with one sync for each write.
 */
@NullMarked
package io.quorate.raft.storage;

import org.jspecify.annotations.NullMarked;
