package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.proto.GroupProgress;
import io.quorate.proto.KeyValue;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.WatchEvent;
import io.quorate.proto.WatchResponse;
import io.quorate.region.watch.WatchConnection;
import io.quorate.region.watch.WatchSink;
import io.quorate.region.watch.WatchSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * A simple client that watches a range over simulated regions. It has one stream per store, and
 * watches a region again after the last received event when its watch ends. It checks the order per
 * region. Completeness is checked at the end.
 */
final class SimWatcher {
  /** A received event. The value of a deletion is empty, and so is a missing previous value. */
  record Seen(long revision, int sub, Bytes key, boolean delete, Bytes value, Bytes previous) {}

  private static final long GROUP = 1;

  private final SimRegions cluster;
  private final Function<Bytes, RegionDescriptor> routes;
  final KeyRange range;
  final long start;
  final boolean previous;
  private final boolean anyReplica;
  /** Probability that the stream cannot take data. */
  double laziness;

  /** Whether it requests one resolved revision of each store. Must be set before anything runs. */
  boolean grouped;

  /** Number of responses so far, of regions and of groups. */
  int responses;

  private final Map<Integer, Stream> streams = new TreeMap<>();
  private final List<Part> parts = new ArrayList<>();
  final List<Seen> seen = new ArrayList<>();
  int reopened;
  private long lastId;

  /**
   * @param routes returns the newest known region that contains a key
   * @param anyReplica whether any replica may serve the watch
   */
  SimWatcher(
      SimRegions cluster,
      Function<Bytes, RegionDescriptor> routes,
      KeyRange range,
      long start,
      boolean previous,
      boolean anyReplica) {
    this.cluster = cluster;
    this.routes = routes;
    this.range = range;
    this.start = start;
    this.previous = previous;
    this.anyReplica = anyReplica;
    open(range, start - 1, List.of());
  }

  /**
   * Returns the revision up to which all events have arrived. Ignores parts whose next events were
   * compacted.
   */
  long frontier() {
    return parts.stream()
        .filter(part -> !part.compacted)
        .mapToLong(part -> part.frontier)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** Returns the revision up to which all events of the key have arrived. */
  long frontier(Bytes key) {
    return parts.stream()
        .filter(part -> part.piece.contains(key))
        .mapToLong(part -> part.frontier)
        .findFirst()
        .orElseThrow();
  }

  /** Returns whether some required events were already compacted. */
  boolean isCompacted() {
    return parts.stream().anyMatch(part -> part.compacted);
  }

  /** Requests resolved revisions, and detects streams that ended with their store. */
  void tick() {
    for (Part part : List.copyOf(parts)) {
      if (part.compacted) {
        continue;
      }
      if (!part.stream.isUp()) {
        part.stream.connection.close();
        part.reopen();
      } else if (!part.ended && !grouped) {
        part.stream.connection.progress(part.id);
      }
    }
    for (Stream stream : streams.values()) {
      if (grouped && stream.isUp()) {
        stream.connection.progress(GroupProgress.newBuilder()
            .setGroup(GROUP)
            .setRevision(cluster.oracle.revision())
            .build());
      }
      stream.connection.wake();
    }
  }

  private Stream streamTo(int store) {
    Stream known = streams.get(store);
    if (known != null && known.isUp()) {
      return known;
    }
    Stream fresh = new Stream(store);
    streams.put(store, fresh);
    return fresh;
  }

  /** The stream to one life of a store. */
  private final class Stream implements WatchSink {
    private final int store;
    private final int life;
    private final WatchConnection connection;

    Stream(int store) {
      this.store = store;
      this.life = cluster.life(store);
      this.connection = cluster.connect(store, this);
    }

    boolean isUp() {
      return cluster.life(store) == life;
    }

    @Override
    public boolean ready() {
      return !cluster.scheduler.chance(laziness);
    }

    @Override
    public void send(WatchResponse message) {
      // The last messages of a crashed process are lost.
      if (!isUp()) {
        return;
      }
      responses++;
      for (Part part : parts) {
        if (part.stream == this && message.hasGroupProgress()) {
          part.onGroupResolved(message.getGroupProgress().getRevision());
        } else if (part.id == message.getWatchId()) {
          part.receive(message);
        }
      }
    }

    @Override
    public void flush() {}
  }

  /** Opens parts that continue after a resolved revision and the events that followed it. */
  private void open(KeyRange piece, long frontier, List<Seen> pending) {
    Bytes from = piece.start();
    while (!KeyRange.of(from, piece.end()).isEmpty()) {
      RegionDescriptor region = routes.apply(from);
      KeyRange owned = region.range().intersect(KeyRange.of(from, piece.end()));
      parts.add(new Part(owned, region, frontier, pending));
      from = owned.end();
      if (from.isEmpty()) {
        return;
      }
    }
  }

  /** Part of the range in one region. */
  private final class Part {
    private final KeyRange piece;
    private final Stream stream;
    private final long first;
    private final int firstSub;
    private final long id = ++lastId;
    private final List<Seen> pending = new ArrayList<>();
    private long frontier;
    private boolean created;
    private boolean hasEvents;
    private boolean ended;
    /** Whether the remaining events of this part were compacted and never arrive. */
    private boolean compacted;

    Part(KeyRange piece, RegionDescriptor region, long frontier, List<Seen> received) {
      this.piece = piece;
      this.pending.addAll(received);
      Seen newest = received.isEmpty() ? null : received.get(received.size() - 1);
      this.first = newest == null ? frontier + 1 : newest.revision();
      this.firstSub = newest == null ? 0 : newest.sub() + 1;
      this.frontier = frontier;
      int leader = cluster.leaderStore(region.id());
      this.stream = streamTo(
          !anyReplica && leader != 0 && cluster.scheduler.chance(0.9)
              ? leader
              : (int) cluster.scheduler.pick(1, cluster.stores()));
      cluster.scheduler.after(cluster.scheduler.pick(1000, 3_000_000), () -> create(region));
    }

    private void create(RegionDescriptor region) {
      stream.connection.addToGroup(id, grouped ? GROUP : 0);
      stream.connection.create(
          new WatchSpec(
              id,
              piece,
              first,
              false,
              false,
              previous,
              first > start,
              anyReplica,
              /* belowCompacted= */ false),
          firstSub,
          region.id(),
          region.epoch().version());
    }

    private void onGroupResolved(long revision) {
      boolean passesEvents =
          pending.isEmpty() || revision >= pending.get(pending.size() - 1).revision();
      if (created && !ended && passesEvents) {
        onResolved(revision);
      }
    }

    private void receive(WatchResponse message) {
      if (ended) {
        return;
      }
      if (message.hasRefused() && message.getRefused().getCode() == RefusalCode.COMPACTED) {
        assertThat(message.getRefused().getCompacted())
            .as("RefusedOnlyBelowCompacted")
            .isBetween(frontier + 2, cluster.compacted);
        ended = true;
        compacted = true;
        return;
      }
      if (message.getEndCase() != WatchResponse.EndCase.END_NOT_SET) {
        assertThat(message.hasRefused()).as("NeverRefused: %s", message).isFalse();
        cluster.scheduler.after(cluster.scheduler.pick(1000, 30_000_000), this::reopen);
        ended = true;
        return;
      }
      assertThat(created || message.getCreated()).as("CreatedFirst").isTrue();
      created = true;
      for (ByteString event : message.getEventsList()) {
        Seen one = parse(event);
        if (one.revision() != first || one.sub() >= firstSub) {
          take(one);
          hasEvents = true;
        }
      }
      if (message.getFragment()) {
        assertThat(message.getResolved()).isZero();
      }
      if (message.getResolved() > frontier && hasEvents && !pending.isEmpty()) {
        assertThat(message.getResolved())
            .as("ResolvedNotBelowEvents")
            .isGreaterThanOrEqualTo(pending.get(pending.size() - 1).revision());
      }
      onResolved(message.getResolved());
    }

    private void onResolved(long revision) {
      if (revision > frontier) {
        frontier = revision;
        pending.stream().filter(one -> piece.contains(one.key())).forEach(seen::add);
        pending.clear();
      }
    }

    private void take(Seen event) {
      assertThat(event.revision()).as("NothingAtOrBelowResolved").isGreaterThan(frontier);
      assertThat(piece.contains(event.key())).as("OnlyItsRange").isTrue();
      if (!pending.isEmpty()) {
        Seen last = pending.get(pending.size() - 1);
        assertThat(event.revision() > last.revision()
                || (event.revision() == last.revision() && event.sub() > last.sub()))
            .as("InOrder: %s after %s", event, last)
            .isTrue();
      }
      pending.add(event);
    }

    void reopen() {
      if (parts.remove(this)) {
        ended = true;
        reopened++;
        open(piece, frontier, pending);
      }
    }
  }

  private static Seen parse(ByteString bytes) {
    try {
      WatchEvent event = WatchEvent.parseFrom(bytes);
      KeyValue kv = event.getKv();
      return new Seen(
          kv.getModRevision(),
          event.getSub(),
          Bytes.of(kv.getKey()),
          event.getDelete(),
          Bytes.of(kv.getValue()),
          Bytes.of(event.getPrevious().getValue()));
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }
}
