package io.quorate.datamove.mirror;

import io.quorate.client.KeyValue;
import io.quorate.model.Bytes;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Tells a mirror's writes in its destination from those of other clients, by their revisions. Each
 * transaction of the mirror also writes a marker with this state, so the next process knows every
 * revision of the last one. Does no I/O. Not thread-safe.
 */
final class OwnWrites {
  /** Limits the size of a marker, and the memory. */
  private static final int UNVERIFIED_MAX = 256;

  private static final String ALONE = "#";

  /** No other client has written up to this revision. */
  private long verified;

  /** Own revisions after {@link #verified}. */
  private final NavigableSet<Long> revisions = new TreeSet<>();

  /** The keys of those revisions, as far as this process has written them. */
  private final Map<Bytes, Long> keys = new HashMap<>();

  /** Hashes of keys that the last process was about to write without a marker. */
  private final Set<String> alone = new HashSet<>();

  OwnWrites(long verified) {
    this.verified = verified;
  }

  /** Returns the state that the markers of the last process describe. */
  static OwnWrites of(List<KeyValue> markers) {
    OwnWrites own = new OwnWrites(0);
    for (KeyValue marker : markers) {
      List<String> words = List.of(marker.value().toUtf8().split(" ", -1));
      own.verified = Math.max(own.verified, Long.parseLong(words.get(0)));
      own.revisions.add(marker.modRevision());
      for (String word : words.subList(1, words.size())) {
        if (word.startsWith(ALONE)) {
          own.alone.add(word);
        } else {
          own.revisions.add(Long.parseLong(word));
        }
      }
    }
    own.verify(own.verified);
    return own;
  }

  /**
   * Returns the value of a marker, which is a stored format.
   *
   * @param writtenAlone a key whose write leaves no room for a marker, and follows this one
   */
  Bytes marker(Optional<Bytes> writtenAlone) {
    StringJoiner words = new StringJoiner(" ").add(Long.toString(verified));
    revisions.forEach(revision -> words.add(revision.toString()));
    writtenAlone.map(OwnWrites::hash).ifPresent(words::add);
    return Bytes.utf8(words.toString());
  }

  private static String hash(Bytes key) {
    return ALONE + UUID.nameUUIDFromBytes(key.toByteArray());
  }

  long verified() {
    return verified;
  }

  /** Returns the highest revision that a key can have unless another client has written it. */
  long limit(Bytes key) {
    return keys.getOrDefault(key, verified);
  }

  void add(long revision, Collection<Bytes> written) {
    for (Bytes key : written) {
      if (!OwnKeys.isInternal(key)) {
        revisions.add(revision);
        keys.put(key, revision);
      }
    }
  }

  /** Returns whether a change or a version of a key is another client's. */
  boolean isForeign(KeyValue kv) {
    return kv.modRevision() > verified
        && !revisions.contains(kv.modRevision())
        && !OwnKeys.isInternal(kv.key())
        && !alone.contains(hash(kv.key()));
  }

  /** Records that all changes up to a revision were checked. */
  void verify(long revision) {
    verified = Math.max(verified, revision);
    revisions.headSet(verified, true).clear();
    keys.values().removeIf(written -> written <= verified);
  }

  /** Records that all writes of the last process were checked. */
  void onCaughtUp() {
    alone.clear();
  }

  /** Returns whether the next write must wait for the check of earlier ones. */
  boolean isFull() {
    return revisions.size() >= UNVERIFIED_MAX;
  }
}
