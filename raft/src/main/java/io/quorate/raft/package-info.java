/**
 * Multi-group Raft on sofa-jraft, usable without the rest of Quorate. {@link ReplicatedLog} and
 * {@link StateMachine} are its main interfaces. The host runs many groups on shared threads, with
 * one shared log and one stream for each pair of stores.
 */
@Api
@NullMarked
package io.quorate.raft;

import io.quorate.api.Api;
import org.jspecify.annotations.NullMarked;
