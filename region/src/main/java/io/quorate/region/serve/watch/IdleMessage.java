package io.quorate.region.serve.watch;

import io.quorate.model.RegionId;
import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Message between a store with idle regions and one that supports them. The first byte
 * distinguishes it from other messages.
 */
sealed interface IdleMessage {
  int REQUEST = 4;
  int RESPONSE = 5;

  /** Asks whether a replica of the receiver has not voted after a term. */
  record Query(RegionId region, long replica, long term) {}

  /**
   * Requests term changes, and the support for further regions.
   *
   * @param since position in the receiver's last response
   */
  record Request(long id, long since, List<Query> queries) implements IdleMessage {
    @Override
    public byte[] encode() {
      ByteWriter out = new ByteWriter(32 + 16 * queries.size())
          .putByte(REQUEST)
          .putLong(id)
          .putLong(since)
          .putVarint(queries.size());
      for (Query query : queries) {
        out.putVarint(query.region().value()).putVarint(query.replica()).putVarint(query.term());
      }
      return out.putChecksum(0).toByteArray();
    }
  }

  /**
   * The response to a request.
   *
   * @param position in the sender's term changes, from before it checked the queries
   * @param changed regions with a term change before that position; empty if they are not known
   * @param refused regions of the queries that the sender does not confirm
   */
  record Response(long id, long position, Optional<List<RegionId>> changed, List<RegionId> refused)
      implements IdleMessage {
    @Override
    public byte[] encode() {
      ByteWriter out = new ByteWriter(32)
          .putByte(RESPONSE)
          .putLong(id)
          .putLong(position)
          .putByte(changed.isPresent() ? 1 : 0);
      changed.ifPresent(regions -> putRegions(out, regions));
      putRegions(out, refused);
      return out.putChecksum(0).toByteArray();
    }
  }

  byte[] encode();

  static boolean isOne(byte[] bytes) {
    return bytes.length > 0 && (bytes[0] == REQUEST || bytes[0] == RESPONSE);
  }

  /**
   * Decodes a message for which {@link #isOne} holds.
   *
   * @throws io.quorate.failure.CorruptDataException if it is corrupt
   */
  static IdleMessage decode(byte[] bytes) {
    ByteReader in = new ByteReader(bytes, "message about idle regions").checkWhole();
    boolean request = in.takeByte() == REQUEST;
    long id = in.takeLong();
    long position = in.takeLong();
    if (!request) {
      Optional<List<RegionId>> changed =
          in.takeByte() == 1 ? Optional.of(takeRegions(in)) : Optional.empty();
      return new Response(id, position, changed, takeRegions(in));
    }
    List<Query> queries = new ArrayList<>();
    for (long left = in.takeVarint(); left > 0; left--) {
      queries.add(new Query(new RegionId(in.takeVarint()), in.takeVarint(), in.takeVarint()));
    }
    return new Request(id, position, queries);
  }

  private static void putRegions(ByteWriter out, List<RegionId> regions) {
    out.putVarint(regions.size());
    regions.forEach(region -> out.putVarint(region.value()));
  }

  private static List<RegionId> takeRegions(ByteReader in) {
    List<RegionId> regions = new ArrayList<>();
    for (long left = in.takeVarint(); left > 0; left--) {
      regions.add(new RegionId(in.takeVarint()));
    }
    return regions;
  }
}
