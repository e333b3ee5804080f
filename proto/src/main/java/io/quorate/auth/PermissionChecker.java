package io.quorate.auth;

import com.google.protobuf.ByteString;
import io.quorate.api.Internal;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RangeSet;
import io.quorate.proto.etcd.auth.Permission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Checks the permissions of principals against one {@link AuthImage} (etcd server/auth/store.go,
 * isOpPermitted; range_perm_cache.go). Thread-safe. Caches the permitted ranges of each user.
 *
 * @hidden
 */
@Internal
public final class PermissionChecker {
  private static final ByteString OPEN = ByteString.copyFrom(new byte[1]);

  /** Keys are never empty. */
  private static final Bytes FIRST_KEY = Bytes.wrap(new byte[1]);

  private final AuthImage image;
  private final Map<String, Reach> reaches = new ConcurrentHashMap<>();

  /** The ranges that a user may read, write, and read or write. */
  private record Reach(RangeSet read, RangeSet write, RangeSet any) {}

  public PermissionChecker(AuthImage image) {
    this.image = image;
  }

  public AuthImage image() {
    return image;
  }

  /**
   * Returns why the principal is rejected for every request; empty if it is authenticated or
   * authentication is disabled.
   */
  public Optional<AuthError> refusal(Principal principal) {
    if (isUnchecked(principal)) {
      return Optional.empty();
    }
    if (principal.kind() == Principal.Kind.ANONYMOUS) {
      return Optional.of(AuthError.USER_EMPTY);
    }
    if (principal.kind() == Principal.Kind.UNPROVEN) {
      return Optional.of(AuthError.INVALID_TOKEN);
    }
    User user = image.users().get(principal.name());
    if (user == null) {
      return Optional.of(
          principal.isCertified() ? AuthError.PERMISSION_DENIED : AuthError.INVALID_TOKEN);
    }
    return principal.since() < user.since()
        ? Optional.of(AuthError.INVALID_TOKEN)
        : Optional.empty();
  }

  /** Returns why the principal may not read the keys; empty if it may. */
  public Optional<AuthError> refusalToRead(Principal principal, KeyRange range) {
    return of(principal, range, /* writes= */ false);
  }

  /** Returns why the principal may not write the keys; empty if it may. */
  public Optional<AuthError> refusalToWrite(Principal principal, KeyRange range) {
    return of(principal, range, /* writes= */ true);
  }

  private Optional<AuthError> of(Principal principal, KeyRange range, boolean writes) {
    Optional<AuthError> refusal = refusal(principal);
    if (refusal.isPresent() || isRoot(principal) || range.isEmpty()) {
      return refusal;
    }
    Reach reach = reach(principal);
    return (writes ? reach.write() : reach.read())
            .covers(range.start().isEmpty() ? KeyRange.of(FIRST_KEY, range.end()) : range)
        ? Optional.empty()
        : Optional.of(AuthError.PERMISSION_DENIED);
  }

  /**
   * Returns the ranges that a principal may not read, or not write. Only for principals that
   * {@link #refusal} accepts.
   */
  List<KeyRange> forbidden(Principal principal, boolean writes) {
    if (isRoot(principal)) {
      return List.of();
    }
    Reach reach = reach(principal);
    return (writes ? reach.write() : reach.read()).gapsFrom(FIRST_KEY);
  }

  /**
   * Returns the first part of a range whose keys the principal may read or write. Only for
   * principals that {@link #refusal} accepts.
   */
  public Optional<KeyRange> firstAccessible(Principal principal, KeyRange range) {
    return isRoot(principal)
        ? Optional.of(range)
        : Optional.ofNullable(reach(principal).any().first(range)).map(range::intersect);
  }

  /**
   * Returns whether the principal may write a key of the range. Only for principals that
   * {@link #refusal} accepts.
   */
  public boolean mayWriteWithin(Principal principal, KeyRange range) {
    return isRoot(principal) || reach(principal).write().overlaps(range);
  }

  /**
   * Returns whether the principal may still read everything that it could read by earlier rules.
   */
  boolean keepsReadsOf(PermissionChecker earlier, Principal principal) {
    if (earlier.refusal(principal).isPresent()) {
      return true;
    }
    if (refusal(principal).isPresent() || (earlier.isRoot(principal) && !isRoot(principal))) {
      return false;
    }
    return forbidden(principal, /* writes= */ false).stream()
        .noneMatch(keys -> earlier.reach(principal).read().overlaps(keys));
  }

  private Reach reach(Principal principal) {
    return reaches.computeIfAbsent(principal.name(), this::reach);
  }

  /** Returns why the principal may not send requests that require root; empty if it may. */
  public Optional<AuthError> refusalToAdminister(Principal principal) {
    Optional<AuthError> refusal = refusal(principal);
    return refusal.isPresent() || isRoot(principal)
        ? refusal
        : Optional.of(AuthError.PERMISSION_DENIED);
  }

  /**
   * Returns whether the principal has all permissions. Only for principals that {@link #refusal}
   * does not reject.
   */
  private boolean isRoot(Principal principal) {
    if (isUnchecked(principal)) {
      return true;
    }
    User user = image.users().get(principal.name());
    return user != null && user.isRoot();
  }

  /**
   * A user who selects a namespace by name is always checked: that port is open to the users of all
   * namespaces.
   */
  private boolean isUnchecked(Principal principal) {
    return principal.isSystem() || (!image.enabled() && principal.namespace() == 0);
  }

  private Reach reach(String name) {
    List<KeyRange> read = new ArrayList<>();
    List<KeyRange> write = new ArrayList<>();
    User user = image.users().get(name);
    if (user != null) {
      for (String role : user.roles()) {
        Role known = image.roles().get(role);
        if (known != null) {
          known.permissions().forEach(each -> add(each, read, write));
        }
      }
    }
    return new Reach(
        RangeSet.of(read),
        RangeSet.of(write),
        RangeSet.of(Stream.concat(read.stream(), write.stream()).toList()));
  }

  private static void add(Permission permission, List<KeyRange> read, List<KeyRange> write) {
    Bytes key = Bytes.of(permission.getKey());
    ByteString end = permission.getRangeEnd();
    KeyRange range = end.isEmpty()
        ? KeyRange.single(key)
        : KeyRange.of(key, end.equals(OPEN) ? Bytes.EMPTY : Bytes.of(end));
    switch (permission.getPermType()) {
      case READ -> read.add(range);
      case WRITE -> write.add(range);
      case READWRITE -> {
        read.add(range);
        write.add(range);
      }
      case UNRECOGNIZED -> {
        // A permission type of a newer build grants nothing.
      }
    }
  }
}
