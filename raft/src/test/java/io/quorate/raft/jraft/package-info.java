@NullMarked
package io.quorate.raft.jraft;

import org.jspecify.annotations.NullMarked;
