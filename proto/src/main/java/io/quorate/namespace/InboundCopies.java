package io.quorate.namespace;

import io.grpc.Metadata;
import io.quorate.api.Internal;
import io.quorate.proto.InboundCopy;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What servers and commands must agree on about a restore or migration that fills a namespace.
 * Pure.
 *
 * @hidden
 */
@Internal
public final class InboundCopies {
  /**
   * Header with the run to which a client belongs. Stores serve such a client only while its run
   * fills the namespace. It grants no permission.
   */
  public static final Metadata.Key<String> HEADER =
      Metadata.Key.of("quorate-copy", Metadata.ASCII_STRING_MARSHALLER);

  /** The run of an ordinary client. */
  public static final long NO_RUN = 0;

  /** The run of a client that is served in every phase, such as a store's own. */
  public static final long ANY_RUN = 1;

  /** Refuses the writes of a run that has ended. */
  public static final String SUPERSEDED =
      "quorate: this restore or migration has ended, or another process has taken it over";

  private static final String MIGRATING =
      "quorate: a migration from etcd has not been cut over; retry later";
  private static final String RESTORING = "quorate: a restore has not finished; retry later";

  private InboundCopies() {}

  /** Returns the run that the headers of a call name. */
  public static long requested(Metadata headers) {
    String run = headers.get(HEADER);
    return run != null && run.matches("[0-9]{1,18}") ? Long.parseLong(run) : NO_RUN;
  }

  public static boolean isClosed(InboundCopy copy) {
    return copy.getPhase() != InboundCopy.Phase.OPEN;
  }

  /** Returns whether a run fills the namespace now. */
  public static boolean isFilledBy(InboundCopy copy, long run) {
    return isClosed(copy) && copy.getRun() == run;
  }

  /** Returns whether the keys may be read although the namespace is closed: they follow etcd. */
  public static boolean isReadOnly(InboundCopy copy) {
    return copy.getMigration() && copy.getPhase() == InboundCopy.Phase.COPIED;
  }

  /** Returns why other clients are refused. It does not name the source. */
  public static String reason(InboundCopy copy) {
    return copy.getMigration() ? MIGRATING : RESTORING;
  }

  /** Returns the {@link #reason} that a message contains. */
  public static Optional<String> reasonIn(String message) {
    return Stream.of(MIGRATING, RESTORING).filter(message::contains).findFirst();
  }

  /** Returns the owner of the GC barrier of a migration or a restore. */
  public static String barrierOwner(boolean migration) {
    return migration ? "quorate migrate" : "quorate restore";
  }

  /** Names the copy for operators. */
  public static String describe(InboundCopy copy) {
    return (copy.getMigration() ? "the migration" : "the restore")
        + (copy.getSource().isEmpty() ? "" : " of " + copy.getSource());
  }

  /** Tells operators how to end a copy whose process has stopped. */
  public static String advice(InboundCopy copy) {
    return copy.getMigration()
        ? "quorate migrate --cut-over, or --open-incomplete"
        : "quorate restore --resume, --discard or --open-incomplete";
  }
}
