package io.quorate.gateway.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.quorate.client.watch.WatchEvent;
import io.quorate.memory.MemoryPool;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;

/**
 * The encoded large events that streams are writing. All streams that send the same events share
 * one encoding and its memory, so a stream whose client has vanished takes none from the others.
 * Thread-safe.
 */
final class SharedEncodings {
  private final MemoryPool pool;

  /** By their first event. Equal watches receive the same objects. */
  @GuardedBy("this")
  private final IdentityHashMap<WatchEvent, Encoding> open = new IdentityHashMap<>();

  /** Events as the fields of one response, or of several fragments. */
  final class Encoding {
    private final List<WatchEvent> events;
    private final boolean fragments;
    private final List<ByteString> parts;
    private final long bytes;
    private int streams = 1;

    private Encoding(List<WatchEvent> events, boolean fragments) {
      this.events = List.copyOf(events);
      this.fragments = fragments;
      this.parts = WatchResponses.events(events, fragments).stream()
          .map(part -> part.build().toByteString())
          .toList();
      this.bytes = parts.stream().mapToLong(ByteString::size).sum();
    }

    List<ByteString> parts() {
      return parts;
    }

    private boolean isOf(List<WatchEvent> other, boolean inFragments) {
      return fragments == inFragments && events.equals(other);
    }

    /** Called once by each stream, when it has written the events or has ended. */
    void leave() {
      synchronized (SharedEncodings.this) {
        if (--streams > 0) {
          return;
        }
        if (open.get(events.getFirst()) == this) {
          open.remove(events.getFirst());
        }
      }
      pool.release(bytes);
    }
  }

  SharedEncodings(MemoryPool pool) {
    this.pool = pool;
  }

  /** Returns the encoding of the events if another stream is writing them. */
  synchronized Optional<Encoding> join(List<WatchEvent> events, boolean fragments) {
    Optional<Encoding> found = Optional.ofNullable(open.get(events.getFirst()))
        .filter(encoding -> encoding.isOf(events, fragments));
    found.ifPresent(encoding -> encoding.streams++);
    return found;
  }

  /**
   * Encodes the events and counts their memory. The caller has reserved it, and releases its
   * reservation afterwards.
   */
  Encoding encode(List<WatchEvent> events, boolean fragments) {
    Encoding encoding = new Encoding(events, fragments);
    pool.add(encoding.bytes);
    synchronized (this) {
      open.put(events.getFirst(), encoding);
    }
    return encoding;
  }
}
