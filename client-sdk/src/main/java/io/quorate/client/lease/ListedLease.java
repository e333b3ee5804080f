package io.quorate.client.lease;

import io.quorate.api.Internal;
import io.quorate.proto.LeaseListResponse;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A lease in a list of all leases.
 *
 * @param deadlineMillis expiry on the client's monotonic clock, late by the time that the response
 *     took
 * @hidden
 */
@Internal
public record ListedLease(long id, long deadlineMillis, long grantRevision) {
  public static final Comparator<ListedLease> BY_EXPIRY = Comparator.comparingLong(
          ListedLease::deadlineMillis)
      .thenComparingLong(ListedLease::grantRevision);

  /** Reads a page. */
  static List<ListedLease> of(LeaseListResponse page, long nowMillis) {
    return IntStream.range(0, page.getIdsCount())
        .mapToObj(i -> new ListedLease(
            page.getIds(i), nowMillis + page.getRemainingMs(i), page.getGrantRevisions(i)))
        .toList();
  }
}
