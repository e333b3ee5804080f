package io.quorate.auth;

import com.google.protobuf.ByteString;
import io.quorate.api.Internal;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RangeSet;
import io.quorate.proto.etcd.auth.Permission;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Checks the permissions of principals against one {@link AuthImage} (etcd server/auth/store.go,
 * isOpPermitted; range_perm_cache.go). Thread-safe. Caches the permitted ranges of each role.
 *
 * @hidden
 */
@Internal
public final class PermissionChecker {
  private static final ByteString OPEN = ByteString.copyFrom(new byte[1]);

  /** Keys are never empty. */
  private static final Bytes FIRST_KEY = Bytes.wrap(new byte[1]);

  private final AuthImage image;
  private final Map<String, Granted> byRole = new ConcurrentHashMap<>();

  /** The revision at which each user has last lost a permission to read, or was added. */
  private final Map<String, Long> losses;

  /** The ranges that a role may read and write. */
  private record Granted(RangeSet read, RangeSet write) {}

  public PermissionChecker(AuthImage image) {
    this(image, Map.of());
  }

  private PermissionChecker(AuthImage image, Map<String, Long> losses) {
    this.image = image;
    this.losses = losses;
  }

  /**
   * Returns the checker of a later image. It knows which users have lost a permission to read since
   * the first checker of this chain, and keeps nothing else of the earlier ones.
   */
  public PermissionChecker followedBy(AuthImage later) {
    PermissionChecker next = new PermissionChecker(later, new HashMap<>());
    Map<String, List<KeyRange>> withdrawn = new HashMap<>();
    for (User user : later.users().values()) {
      User before = image.users().get(user.name());
      if (before == null || !next.keepsReads(this, before, user, withdrawn)) {
        next.losses.put(user.name(), later.revision());
      } else if (losses.containsKey(user.name())) {
        next.losses.put(user.name(), losses.get(user.name()));
      }
    }
    return next;
  }

  /** @param withdrawn caches what each role could read before, and can no longer */
  private boolean keepsReads(
      PermissionChecker earlier, User before, User now, Map<String, List<KeyRange>> withdrawn) {
    if (now.isRoot() || before.isRoot()) {
      return now.isRoot();
    }
    for (String role : before.roles()) {
      List<KeyRange> doubtful = now.roles().contains(role)
          ? withdrawn.computeIfAbsent(role, name -> withdrawn(earlier, name))
          : earlier.granted(role).read().ranges();
      if (!doubtful.isEmpty()
          && !doubtful.stream().allMatch(reach(now, /* writes= */ false)::covers)) {
        return false;
      }
    }
    return true;
  }

  private List<KeyRange> withdrawn(PermissionChecker earlier, String role) {
    return Objects.equals(earlier.image.roles().get(role), image.roles().get(role))
        ? List.of()
        : earlier.granted(role).read().ranges().stream()
            .filter(keys -> !granted(role).read().covers(keys))
            .toList();
  }

  /**
   * Returns the latest revision at which the principal may have lost a permission to read; 0 if it
   * has all.
   */
  long lastLoss(Principal principal) {
    if (refusal(principal).isPresent()) {
      return image.revision();
    }
    return isRoot(principal) ? 0 : losses.getOrDefault(principal.name(), 0L);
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
    return reach(principal, writes)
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
    return reach(principal, writes).gapsFrom(FIRST_KEY);
  }

  /**
   * Returns the first part of a range whose keys the principal may read or write. Only for
   * principals that {@link #refusal} accepts.
   */
  public Optional<KeyRange> firstAccessible(Principal principal, KeyRange range) {
    if (isRoot(principal)) {
      return Optional.of(range);
    }
    List<RangeSet> both = new ArrayList<>(reach(principal, /* writes= */ false).parts());
    both.addAll(reach(principal, /* writes= */ true).parts());
    return new Reach(both).first(range);
  }

  /**
   * Returns whether the principal may write a key of the range. Only for principals that
   * {@link #refusal} accepts.
   */
  public boolean mayWriteWithin(Principal principal, KeyRange range) {
    return isRoot(principal) || reach(principal, /* writes= */ true).overlaps(range);
  }

  private Reach reach(Principal principal, boolean writes) {
    User user = image.users().get(principal.name());
    return user == null ? new Reach(List.of()) : reach(user, writes);
  }

  private Reach reach(User user, boolean writes) {
    List<RangeSet> parts = new ArrayList<>(user.roles().size());
    for (String role : user.roles()) {
      Granted granted = granted(role);
      parts.add(writes ? granted.write() : granted.read());
    }
    return new Reach(parts);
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
  boolean isRoot(Principal principal) {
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

  private Granted granted(String role) {
    return byRole.computeIfAbsent(role, name -> {
      List<KeyRange> read = new ArrayList<>();
      List<KeyRange> write = new ArrayList<>();
      Role known = image.roles().get(name);
      if (known != null) {
        known.permissions().forEach(each -> add(each, read, write));
      }
      return new Granted(RangeSet.of(read), RangeSet.of(write));
    });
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
