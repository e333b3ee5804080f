/** What this module changes in jraft from outside. {@code docs/jraft.md} lists every patch. Internal. */
@NullMarked
package io.quorate.raft.jraft;

import org.jspecify.annotations.NullMarked;
