package io.quorate.client.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import io.quorate.client.KeyValue;
import io.quorate.model.Bytes;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Decodes the events of all watches of one client. Watches that receive the same long value share
 * one copy of it, for as long as one of them holds it. Confined to the client's loop.
 */
final class EventDecoder {
  /** Memory of an event in addition to its encoded size. */
  static final int EVENT_OVERHEAD = 200;

  /** A shorter value is cheaper to copy than to look up. */
  private static final int SHARED_BYTES = 1 << 10;

  private static final int SLOTS = 1 << 10;

  /** Recent long values, by the hash of their key and revision. A collision only costs a copy. */
  private final Map<Integer, WeakReference<Bytes>> recent = new HashMap<>();

  WatchMerge.Entry decode(ByteString bytes) {
    try {
      CodedInputStream in = bytes.newCodedInput();
      in.enableAliasing(true);
      io.quorate.proto.WatchEvent message = io.quorate.proto.WatchEvent.parseFrom(in);
      WatchEvent event = new WatchEvent(
          message.getDelete() ? WatchEvent.Type.DELETE : WatchEvent.Type.PUT,
          keyValue(message.getKv()),
          message.hasPrevious() ? Optional.of(keyValue(message.getPrevious())) : Optional.empty());
      return new WatchMerge.Entry(event, message.getSub(), bytes.size() + EVENT_OVERHEAD);
    } catch (IOException e) {
      throw new IllegalStateException("a store sent an event that cannot be decoded", e);
    }
  }

  private KeyValue keyValue(io.quorate.proto.KeyValue message) {
    return new KeyValue(
        Bytes.of(message.getKey()),
        value(message),
        message.getCreateRevision(),
        message.getModRevision(),
        message.getVersion(),
        message.getLease(),
        message.getTtlMs());
  }

  private Bytes value(io.quorate.proto.KeyValue message) {
    ByteString received = message.getValue();
    if (received.size() < SHARED_BYTES) {
      return Bytes.of(received);
    }
    int slot = Math.floorMod(
        31 * message.getKey().hashCode() + Long.hashCode(message.getModRevision()), SLOTS);
    WeakReference<Bytes> reference = recent.get(slot);
    Bytes known = reference == null ? null : reference.get();
    if (known != null && known.asReadOnlyBuffer().equals(received.asReadOnlyByteBuffer())) {
      return known;
    }
    Bytes copy = Bytes.of(received);
    recent.put(slot, new WeakReference<>(copy));
    return copy;
  }
}
