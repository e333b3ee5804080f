package io.quorate.region.serve;

import io.quorate.region.command.Refusal;
import io.quorate.region.serve.call.RegionRequest;
import java.util.Optional;

/**
 * Checks the permissions of a request at admission. Called on the region's mailbox: must return
 * quickly.
 *
 * @deprecated stores install no hook; they check users and roles before a request reaches its
 *     region
 */
@Deprecated
@FunctionalInterface
public interface PermissionHook {
  PermissionHook ALLOW_ALL = request -> Optional.empty();

  /** Returns the refusal to send, or empty if the request is allowed. */
  Optional<Refusal> check(RegionRequest request);
}
