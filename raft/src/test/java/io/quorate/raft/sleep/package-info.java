@NullMarked
package io.quorate.raft.sleep;

import org.jspecify.annotations.NullMarked;
