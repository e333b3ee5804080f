package io.quorate.datamove.feed;

import io.quorate.api.Api;
import io.quorate.client.changes.Checkpoint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * State of a feed with one or more parts. Pure.
 *
 * @param parts last stored checkpoint of each part
 * @param newest newest revision of the cluster; empty while it does not respond
 * @param stalled for how long the slowest part has stored nothing; empty unless that is unusually
 *     long
 * @param copy progress of the copy; empty text afterwards
 */
@Api
public record FeedStatus(
    List<Optional<Checkpoint>> parts,
    Optional<Long> newest,
    Optional<Duration> stalled,
    String copy) {
  static boolean isCopied(List<Optional<Checkpoint>> parts) {
    return parts.stream().allMatch(part -> part.filter(Checkpoint::isCopied).isPresent());
  }

  /** Returns the revision up to which all parts are stored; 0 before their first batch. */
  public long revision() {
    return parts.stream()
        .mapToLong(part -> part.map(Checkpoint::revision).orElse(0L))
        .min()
        .orElse(0);
  }

  /** Returns the number of revisions of the cluster that are not stored yet; 0 if unknown. */
  public long behind() {
    return Math.max(0, newest.orElse(0L) - revision());
  }

  /** Returns whether the feed makes progress, and has completed its copy. */
  public boolean isFollowing() {
    return stalled.isEmpty() && newest.isPresent() && isCopied(parts);
  }

  /**
   * Returns a line for operators.
   *
   * @param stored what the feed does with changes, such as "mirrored"
   */
  public String text(String stored) {
    String lag = newest
        .map(known -> ", " + behind() + " revisions behind")
        .orElse("; the cluster does not respond");
    if (stalled.isPresent()) {
      return "stalled: no progress for " + stalled.get().toSeconds() + " s at revision "
          + revision() + lag;
    }
    return isCopied(parts) ? stored + " up to revision " + revision() + lag : "copying: " + copy;
  }
}
