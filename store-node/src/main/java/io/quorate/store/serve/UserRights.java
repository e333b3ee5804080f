package io.quorate.store.serve;

import io.quorate.auth.AuthError;
import io.quorate.auth.PermissionChecker;
import io.quorate.auth.Principal;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Checks the permissions of one authenticated user other than root. Each method returns the message
 * of the refusal, which names the user, the keys and the missing permission; or empty if the user
 * has it. Immutable.
 */
record UserRights(PermissionChecker permissions, Principal user) {
  Optional<String> read(KeyRange keys) {
    return permissions.refusalToRead(user, keys).map(denied -> lacks("read", keys));
  }

  /** @param reads whether the response reveals values, which also requires the read permission */
  Optional<String> write(KeyRange keys, boolean reads) {
    return permissions
        .refusalToWrite(user, keys)
        .map(denied -> lacks("write", keys))
        .or(() -> reads ? read(keys) : Optional.empty());
  }

  /** For requests that concern the locks on keys, and not their values. */
  Optional<String> readOrWrite(KeyRange keys) {
    // No key is empty, so no permission begins before the first possible key.
    KeyRange possible = keys.start().isEmpty() ? KeyRange.of(Bytes.EMPTY.next(), keys.end()) : keys;
    return possible.isEmpty() || firstAccessible(possible).equals(Optional.of(possible))
        ? Optional.empty()
        : Optional.of(lacks("read or write", keys));
  }

  boolean mayWrite(KeyRange keys) {
    return permissions.refusalToWrite(user, keys).isEmpty();
  }

  boolean mayWriteWithin(KeyRange keys) {
    return permissions.mayWriteWithin(user, keys);
  }

  Optional<KeyRange> firstAccessible(KeyRange keys) {
    return permissions.firstAccessible(user, keys);
  }

  /** Returns the message for any other reason. */
  String denied(String reason) {
    return AuthError.PERMISSION_DENIED.text() + ": user " + user.name() + " " + reason;
  }

  private String lacks(String permission, KeyRange keys) {
    return denied("has no " + permission + " permission for "
        + (keys.isSingle() ? "key " + keys.start() : "all keys of " + keys));
  }

  /** Returns the first refusal of any item. */
  static <T> Optional<String> all(List<T> items, Function<T, Optional<String>> check) {
    return items.stream().flatMap(item -> check.apply(item).stream()).findFirst();
  }
}
