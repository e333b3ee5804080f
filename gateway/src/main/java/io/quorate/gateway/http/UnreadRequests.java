package io.quorate.gateway.http;

import io.quorate.memory.MemoryPool;

/**
 * Charges the frames of one stream that gRPC holds because the service has stopped reading. Flow
 * control alone would allow each stream a whole window of them. Not thread-safe.
 */
final class UnreadRequests {
  /** Heap of a frame's buffer. A client may send a frame for each message of a few bytes. */
  private static final int FRAME_BYTES = 160;

  /** As much as a message that needs no reservation. */
  private static final int FREE_BYTES = 4 << 10;

  private final MemoryPool account;

  private long bytes;
  private long frameBytes;
  private long charged;

  UnreadRequests(MemoryPool account) {
    this.account = account;
  }

  boolean isEmpty() {
    return bytes == 0;
  }

  boolean isCharged() {
    return charged > 0;
  }

  /**
   * Returns whether gRPC may get another frame. Half of the account is kept for the frames by which
   * further streams turn out to have stopped.
   */
  boolean admitsMore() {
    return charged == 0 || account.free() > account.limit() / 2;
  }

  /**
   * Sets what gRPC holds now.
   *
   * @param passed size of the frame that it has received since the last call, or 0
   * @param reserved whether that frame has memory in another account, so that it is not refused
   * @return false if the account has no room, so that the stream must end
   */
  boolean update(long unread, int passed, boolean reserved) {
    long earlier = Math.max(0, unread - passed);
    if (earlier < bytes) {
      frameBytes = frameBytes * earlier / bytes;
    }
    frameBytes += passed > 0 && unread > 0 ? FRAME_BYTES : 0;
    bytes = unread;
    long wanted = Math.max(0, bytes + frameBytes - FREE_BYTES);
    if (wanted < charged) {
      account.release(charged - wanted);
    } else if (wanted > charged && reserved) {
      account.add(wanted - charged);
    } else if (wanted > charged && !account.tryReserve(wanted - charged)) {
      return false;
    }
    charged = wanted;
    return true;
  }

  void release() {
    update(0, 0, /* reserved= */ false);
  }
}
