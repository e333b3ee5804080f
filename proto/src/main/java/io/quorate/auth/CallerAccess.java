package io.quorate.auth;

import io.quorate.api.Internal;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Checks the permissions of one caller for the parts of a request, for every API. Each method
 * returns the reason to reject the request, or empty if it is allowed. Immutable.
 *
 * @hidden
 */
@Internal
public final class CallerAccess {
  private final PermissionChecker permissions;
  private final Principal caller;

  public CallerAccess(PermissionChecker permissions, Principal caller) {
    this.permissions = permissions;
    this.caller = caller;
  }

  /** For requests that any authenticated caller may send. */
  public Optional<AuthError> call() {
    return permissions.refusal(caller);
  }

  /** For requests that only root may send. */
  public Optional<AuthError> administer() {
    return permissions.refusalToAdminister(caller);
  }

  public Optional<AuthError> read(KeyRange keys) {
    return permissions.refusalToRead(caller, keys);
  }

  /**
   * For puts and deletes.
   *
   * @param reads whether the response contains the previous values, which also requires the read
   *     permission
   */
  public Optional<AuthError> write(KeyRange keys, boolean reads) {
    Optional<AuthError> refusal = permissions.refusalToWrite(caller, keys);
    return refusal.isEmpty() && reads ? read(keys) : refusal;
  }

  /** For transactions: all comparisons and the operations of both branches must be allowed. */
  public <C, O> Optional<AuthError> transact(
      List<C> comparisons,
      Function<C, Optional<AuthError>> comparison,
      List<O> success,
      List<O> failure,
      Function<O, Optional<AuthError>> operation) {
    return call()
        .or(() -> Stream.of(
                comparisons.stream().map(comparison),
                success.stream().map(operation),
                failure.stream().map(operation))
            .flatMap(Function.identity())
            .flatMap(Optional::stream)
            .findFirst());
  }

  /** For responses that contain the keys of a lease. */
  public Optional<AuthError> readAll(List<Bytes> keys) {
    return keys.stream().flatMap(key -> read(KeyRange.single(key)).stream()).findFirst();
  }
}
