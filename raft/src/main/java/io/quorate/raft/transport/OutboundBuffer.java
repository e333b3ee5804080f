package io.quorate.raft.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.quorate.memory.MemoryPool;
import io.quorate.proto.CheckLeaderResponse;
import io.quorate.proto.RaftFrame;
import io.quorate.proto.RaftHeartbeat;
import io.quorate.proto.RaftHeartbeatResponse;
import io.quorate.proto.RaftMessage;
import io.quorate.proto.TruncationBound;
import io.quorate.proto.WakeUp;
import io.quorate.raft.mailbox.BatchEnd;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Queues the outgoing messages of one direction of a stream. Any thread may add messages. The
 * connection's event loop sends them, since it must be woken for a frame anyway. A frame contains
 * everything that was queued while the previous one was written, so the batch size follows the back
 * pressure. Thread-safe.
 */
final class OutboundBuffer {
  /** The stream that sends the frames. Called by one thread at a time. */
  interface Stream {
    boolean isReady();

    void send(RaftFrame frame);
  }

  /** Adds messages from other queues to a frame. Returns whether it added any. */
  interface FrameContributor {
    boolean contribute(RaftFrame.Builder frame);
  }

  private final TransportConfig config;
  /** Sends if the stream has no event loop of its own. */
  private final Executor executor;

  private final FrameContributor frameContributor;
  /** Counts the bytes of all streams' messages. */
  private final MemoryPool sharedMemory;

  private final Runnable drain = this::drain;
  private final Runnable start = this::start;

  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final ArrayDeque<RaftMessage> messages = new ArrayDeque<>();

  @GuardedBy("lock")
  private final ArrayDeque<CheckLeaderResponse> checkLeaderResponses = new ArrayDeque<>();

  @GuardedBy("lock")
  private List<RaftHeartbeat> raftHeartbeats = new ArrayList<>();

  @GuardedBy("lock")
  private List<RaftHeartbeatResponse> raftHeartbeatResponses = new ArrayList<>();

  @GuardedBy("lock")
  private List<TruncationBound> bounds = new ArrayList<>();

  @GuardedBy("lock")
  private final ArrayDeque<ByteString> storeMessages = new ArrayDeque<>();

  /** At most one for each group. */
  @GuardedBy("lock")
  private final Map<Long, WakeUp> wakeUps = new HashMap<>();

  @GuardedBy("lock")
  private boolean storeHeartbeat;

  @GuardedBy("lock")
  private long bytes;

  @GuardedBy("lock")
  private boolean draining;

  @GuardedBy("lock")
  private boolean urgent;

  @GuardedBy("lock")
  private @Nullable Stream stream;

  @GuardedBy("lock")
  private Executor drainer;

  OutboundBuffer(
      TransportConfig config,
      MemoryPool sharedMemory,
      Executor executor,
      FrameContributor frameContributor) {
    this.config = config;
    this.sharedMemory = sharedMemory;
    this.executor = executor;
    this.drainer = executor;
    this.frameContributor = frameContributor;
  }

  /** Queues a message. Returns false if a limit is reached. */
  boolean offer(RaftMessage message) {
    int size = message.getPayload().size();
    lock.lock();
    try {
      if (messages.isEmpty()) {
        // However large it is and whatever other streams hold, one message can always be sent.
        sharedMemory.add(size);
      } else if (messages.size() >= config.queuedMessages()
          || bytes + size > config.queuedBytes()
          || !sharedMemory.tryReserve(size)) {
        return false;
      }
      messages.add(message);
      bytes += size;
      urgent = true;
    } finally {
      lock.unlock();
    }
    BatchEnd.run(start);
    return true;
  }

  /** Queues a heartbeat for the next frame or the next {@link #flush}. */
  boolean offerHeartbeat(RaftHeartbeat raftHeartbeat) {
    lock.lock();
    try {
      return raftHeartbeats.size() < config.queuedMessages() && raftHeartbeats.add(raftHeartbeat);
    } finally {
      lock.unlock();
    }
  }

  void offerHeartbeatResponses(List<RaftHeartbeatResponse> responses) {
    lock.lock();
    try {
      if (raftHeartbeatResponses.size() < config.queuedMessages()) {
        raftHeartbeatResponses.addAll(responses);
        urgent = true;
      }
    } finally {
      lock.unlock();
    }
    BatchEnd.run(start);
  }

  void offerStoreHeartbeat() {
    lock.lock();
    try {
      storeHeartbeat = true;
    } finally {
      lock.unlock();
    }
    flush();
  }

  void offerWakeUp(WakeUp message) {
    lock.lock();
    try {
      wakeUps.merge(
          message.getGroupId(), message, (a, b) -> a.getEndedTerm() > b.getEndedTerm() ? a : b);
    } finally {
      lock.unlock();
    }
    flush();
  }

  void offerBounds(List<TruncationBound> newest) {
    lock.lock();
    try {
      bounds = new ArrayList<>(newest);
    } finally {
      lock.unlock();
    }
  }

  /** Queues an application message. Drops it if the limit is reached. */
  void offerStoreMessage(ByteString message) {
    lock.lock();
    try {
      if (storeMessages.size() < config.queuedMessages()) {
        storeMessages.add(message);
        urgent = true;
      }
    } finally {
      lock.unlock();
    }
    BatchEnd.run(start);
  }

  void offerConfirmResponse(CheckLeaderResponse response) {
    lock.lock();
    try {
      if (checkLeaderResponses.size() < config.queuedMessages()) {
        checkLeaderResponses.add(response);
        urgent = true;
      }
    } finally {
      lock.unlock();
    }
    BatchEnd.run(start);
  }

  /** Sends heartbeats and truncation bounds that were not included in another frame. */
  void flushIdle() {
    lock.lock();
    try {
      if (!raftHeartbeats.isEmpty() || !bounds.isEmpty()) {
        urgent = true;
      }
    } finally {
      lock.unlock();
    }
    BatchEnd.run(start);
  }

  /**
   * Sends everything that is queued, including messages of the {@link FrameContributor}, as soon as
   * the stream is ready.
   */
  void flush() {
    lock.lock();
    try {
      urgent = true;
    } finally {
      lock.unlock();
    }
    BatchEnd.run(start);
  }

  /**
   * Starts to send on a stream.
   *
   * @param loop event loop that sends; null for a shared thread
   */
  void attach(Stream open, @Nullable Executor loop) {
    lock.lock();
    try {
      stream = open;
      drainer = loop == null ? executor : loop;
      urgent = true;
    } finally {
      lock.unlock();
    }
    BatchEnd.run(start);
  }

  /** Drops the stream and all queued messages. */
  void detach() {
    lock.lock();
    try {
      stream = null;
      messages.clear();
      checkLeaderResponses.clear();
      raftHeartbeats = new ArrayList<>();
      raftHeartbeatResponses = new ArrayList<>();
      bounds = new ArrayList<>();
      storeMessages.clear();
      wakeUps.clear();
      storeHeartbeat = false;
      sharedMemory.release(bytes);
      bytes = 0;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Starts a drain if one is needed. Runs at the end of a batch, so that the batch's messages share
   * a frame.
   */
  private void start() {
    Executor wanted;
    lock.lock();
    try {
      if (!urgent || draining || stream == null || !stream.isReady()) {
        return;
      }
      draining = true;
      wanted = drainer;
    } finally {
      lock.unlock();
    }
    try {
      wanted.execute(drain);
    } catch (RejectedExecutionException loopEnded) {
      // The connection has ended, too. Its callback detaches it.
      stopDraining();
    }
  }

  private void drain() {
    while (true) {
      Stream to;
      RaftFrame frame;
      lock.lock();
      try {
        to = stream;
        frame = to != null && urgent && to.isReady() ? next() : null;
        if (to == null || frame == null) {
          draining = false;
          return;
        }
      } finally {
        lock.unlock();
      }
      try {
        to.send(frame);
      } catch (RuntimeException ended) {
        // The stream has ended. Its callback fails the pending calls and detaches it.
        stopDraining();
        return;
      }
    }
  }

  private void stopDraining() {
    lock.lock();
    try {
      draining = false;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private @Nullable RaftFrame next() {
    RaftFrame.Builder frame = RaftFrame.newBuilder();
    boolean any = frameContributor.contribute(frame);
    int size = 0;
    while (!messages.isEmpty() && size < config.frameBytes()) {
      RaftMessage message = messages.remove();
      size += message.getPayload().size();
      frame.addMessages(message);
    }
    sharedMemory.release(size);
    bytes -= size;
    any |= frame.getMessagesCount() > 0;
    if (!checkLeaderResponses.isEmpty()) {
      frame.setCheckLeaderResponse(checkLeaderResponses.remove());
      any = true;
    }
    if (!raftHeartbeats.isEmpty()) {
      frame.addAllHeartbeats(raftHeartbeats);
      raftHeartbeats.clear();
      any = true;
    }
    if (!raftHeartbeatResponses.isEmpty()) {
      frame.addAllHeartbeatResponses(raftHeartbeatResponses);
      raftHeartbeatResponses.clear();
      any = true;
    }
    if (!bounds.isEmpty()) {
      frame.addAllTruncationBounds(bounds);
      bounds.clear();
      any = true;
    }
    if (!storeMessages.isEmpty()) {
      frame.addAllStoreMessages(storeMessages);
      storeMessages.clear();
      any = true;
    }
    if (storeHeartbeat || !wakeUps.isEmpty()) {
      frame.setStoreHeartbeat(storeHeartbeat).addAllWakeUps(wakeUps.values());
      storeHeartbeat = false;
      wakeUps.clear();
      any = true;
    }
    urgent = any;
    return any ? frame.build() : null;
  }
}
