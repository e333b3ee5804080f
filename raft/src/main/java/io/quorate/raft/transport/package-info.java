/**
 * Raft messages between stores: one gRPC stream for each ordered pair of stores carries the
 * messages of all groups. This package knows jraft's messages, but not the state of groups.
 */
@NullMarked
package io.quorate.raft.transport;

import org.jspecify.annotations.NullMarked;
