package io.quorate.datamove.transfer;

import io.quorate.api.Internal;
import io.quorate.namespace.InboundCopies;
import io.quorate.proto.InboundCopy;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies the data of a restore. PD records its text, which is therefore a stored format. Pure.
 *
 * @param cluster as in the manifest
 * @hidden
 */
@Internal
public record RestoredSource(long keys, long revision, String cluster) {
  private static final Pattern TEXT =
      Pattern.compile("(\\d{1,18}) keys at revision (\\d{1,18}) of cluster (\\S+)");

  public String text() {
    return keys + " keys at revision " + revision + " of cluster " + cluster;
  }

  /** Returns the source from which an open namespace was restored, if there is one. */
  public static Optional<RestoredSource> of(InboundCopy copy) {
    return InboundCopies.isClosed(copy) ? Optional.empty() : parse(copy.getSource());
  }

  /** Returns the revision with which a restore has begun or finished a namespace; 0 if none has. */
  public static long revisionOf(InboundCopy copy) {
    return parse(copy.getSource()).map(RestoredSource::revision).orElse(0L);
  }

  private static Optional<RestoredSource> parse(String text) {
    Matcher parts = TEXT.matcher(text);
    return !parts.matches()
        ? Optional.empty()
        : Optional.of(new RestoredSource(
            Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)), parts.group(3)));
  }

  /** Returns whether the last copy into a namespace was a restore, and has written everything. */
  public static boolean isComplete(InboundCopy copy) {
    return !InboundCopies.isClosed(copy) && copy.getFirstRevision() > 0;
  }
}
