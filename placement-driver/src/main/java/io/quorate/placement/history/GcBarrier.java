package io.quorate.placement.history;

import io.quorate.model.Protocol;
import io.quorate.proto.BlockingBarrier;
import io.quorate.proto.NamespaceInfo;

/**
 * Keeps a revision readable for its owner: the GC safe point does not pass it. Immutable; part of
 * the persistent cluster state.
 *
 * @param name unique, chosen by the owner
 * @param owner who holds the barrier and why; for display only
 * @param revision stays readable for the owner
 * @param ttlMillis least time from the last renewal to the expiry
 * @param createdMillis wall-clock time, for display only
 * @param renewals number of renewals
 */
public record GcBarrier(
    String name, String owner, long revision, long ttlMillis, long createdMillis, long renewals) {
  /** Maximum number of barriers of one namespace. */
  public static final int MAX_BARRIERS = 1_000;

  /** Maximum length of the name and of the owner, in characters. */
  public static final int MAX_TEXT = 256;

  public static final long MIN_TTL_MILLIS = 1_000;
  public static final long MAX_TTL_MILLIS = 24L * 3_600_000;

  /** Heap of a barrier and of its timer, without the texts. */
  private static final int OBJECT_BYTES = 300;

  /** Returns whether a barrier with this name belongs to a restore. */
  public static boolean isOfRestore(String name) {
    return name.split("@", 2)[0].equals(Protocol.RESTORE_BARRIER);
  }

  /** Returns whether its owner writes old revisions: a restore or a migration. */
  public boolean isOfInboundCopy() {
    return isOfRestore(name) || name.split("@", 2)[0].equals(Protocol.MIGRATION_BARRIER);
  }

  /** Returns whether it is the {@linkplain Protocol#ARCHIVE_HEARTBEAT heartbeat of an archive}. */
  public boolean isHeartbeat() {
    return revision == Protocol.ARCHIVE_HEARTBEAT;
  }

  /** Estimates the heap that the barrier takes in PD. */
  public long heapBytes() {
    return OBJECT_BYTES + (long) Character.BYTES * (name.length() + owner.length());
  }

  /** Describes it for a listing of problems. */
  public BlockingBarrier message(NamespaceInfo namespace) {
    return BlockingBarrier.newBuilder()
        .setNamespaceId(namespace.getId())
        .setNamespace(namespace.getName())
        .setName(name)
        .setOwner(owner)
        .setRevision(revision)
        .build();
  }

  public GcBarrier renewed() {
    return new GcBarrier(name, owner, revision, ttlMillis, createdMillis, renewals + 1);
  }
}
