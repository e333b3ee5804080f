/**
 * Runs many Raft groups on shared threads, one database and one transport. Only this package
 * controls jraft's nodes.
 */
@NullMarked
package io.quorate.raft.host;

import org.jspecify.annotations.NullMarked;
