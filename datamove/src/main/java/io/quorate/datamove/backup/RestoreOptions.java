package io.quorate.datamove.backup;

import io.quorate.api.Api;
import io.quorate.model.ClusterEpochs;

/**
 * Options of a restore. Start with {@link #DEFAULT} and change what is needed.
 *
 * @param parallel number of files that are restored at the same time; 0: by the number of stores
 * @param bytesPerSecond rate limit; 0: no limit
 * @param resume whether to continue an interrupted restore; otherwise the target must have no keys
 * @param bumpRevision number of revisions to skip after the backup's, so that no revision of the
 *     lost cluster recurs
 * @param withoutAuth whether to leave out users and roles, and to accept a target without
 *     authentication
 */
@Api
public record RestoreOptions(
    int parallel, long bytesPerSecond, boolean resume, long bumpRevision, boolean withoutAuth) {
  /** Leaves room for the revisions that follow. */
  private static final long BUMP_MAX = 1L << 50;

  /** Four files at a time, without a rate limit, into an empty target, a billion revisions on. */
  public static final RestoreOptions DEFAULT =
      new RestoreOptions(4, 0, false, ClusterEpochs.REVISION_GAP, false);

  public RestoreOptions {
    if (bumpRevision < 0 || bumpRevision > BUMP_MAX) {
      throw new IllegalArgumentException("--bump-revision must be 0 to " + BUMP_MAX);
    }
  }

  public RestoreOptions withResume() {
    return new RestoreOptions(parallel, bytesPerSecond, true, bumpRevision, withoutAuth);
  }

  public RestoreOptions withBumpRevision(long revisions) {
    return new RestoreOptions(parallel, bytesPerSecond, resume, revisions, withoutAuth);
  }

  public RestoreOptions withOpenTarget() {
    return new RestoreOptions(parallel, bytesPerSecond, resume, bumpRevision, true);
  }
}
