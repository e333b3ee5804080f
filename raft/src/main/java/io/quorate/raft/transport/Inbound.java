package io.quorate.raft.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.api.Internal;
import io.quorate.proto.GroupTerm;
import io.quorate.proto.RaftHeartbeat;
import io.quorate.proto.RaftHeartbeatResponse;
import io.quorate.proto.RaftMessage;
import io.quorate.proto.SnapshotFetch;
import io.quorate.proto.TruncationBound;
import io.quorate.proto.WakeUp;
import java.util.List;

/**
 * Receives messages from other stores. Called on the streams' threads in the order of each stream.
 * Implementations must not block and must be fast.
 *
 * @hidden
 */
@Internal
public interface Inbound {
  /** Handles a request for one group. It is answered once, on any thread. */
  void request(long fromStore, RaftMessage request, Responder responder);

  /** Handles the heartbeats of one or more groups. */
  void onHeartbeats(long fromStore, List<RaftHeartbeat> raftHeartbeats, Responder responder);

  /**
   * Returns whether this store cannot confirm the leader of that term: the replica knows a later
   * term, or does not exist here.
   */
  boolean refuses(GroupTerm request);

  /** Receives the indexes up to which logs may be truncated, from the leaders on that store. */
  void truncationBounds(long fromStore, List<TruncationBound> bounds);

  /** Receives an application message from the other store. It belongs to no group. */
  default void word(long fromStore, ByteString message) {}

  /**
   * Sends a snapshot to another store. The implementation must do this on a thread that may block.
   */
  default void snapshot(SnapshotFetch request, SnapshotOutput out) {
    out.refuse("snapshots are not supported");
  }

  /** The store takes part in its groups. */
  default void storeHeartbeat(long fromStore) {}

  default void wakeUp(long fromStore, WakeUp message) {}

  /** The store has opened a stream, which may replace an earlier one. */
  default void streamOpened(long fromStore) {}

  /** A connection attempt to the store has just succeeded. */
  default void reached(long store) {}

  /** The stream from the store has ended. */
  default void streamEnded(long fromStore) {}

  /** A connection attempt to the store has just failed. */
  void unreachable(long store);

  /**
   * Sends responses on the stream of the request. They are dropped silently if that stream has
   * ended.
   */
  interface Responder {
    void respond(long callId, Message response);

    void refuse(long callId, String reason);

    void onHeartbeats(List<RaftHeartbeatResponse> responses);
  }
}
