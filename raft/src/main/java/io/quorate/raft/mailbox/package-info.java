/**
 * Mailboxes on shared threads. jraft's stages run on them, so a group needs no threads of its own.
 */
@Internal
@NullMarked
package io.quorate.raft.mailbox;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
