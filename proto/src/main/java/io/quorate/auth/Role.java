package io.quorate.auth;

import com.google.protobuf.ByteString;
import io.quorate.api.Internal;
import io.quorate.proto.etcd.auth.Permission;
import java.util.ArrayList;
import java.util.List;

/**
 * A named set of permissions. Immutable.
 *
 * @param name unique
 * @param permissions ordered by key and range end, at most one per range
 * @hidden
 */
@Internal
public record Role(String name, List<Permission> permissions) {
  public Role {
    permissions = List.copyOf(permissions);
  }

  /** Returns the role with this permission added. It replaces a permission for the same range. */
  Role granted(Permission permission) {
    List<Permission> all = new ArrayList<>(permissions);
    all.removeIf(known -> isOf(known, permission.getKey(), permission.getRangeEnd()));
    all.add(permission);
    all.sort(Role::compare);
    return new Role(name, all);
  }

  /** Returns the role without the permission for this range; the same object if there is none. */
  Role revoked(ByteString key, ByteString end) {
    List<Permission> all = new ArrayList<>(permissions);
    return all.removeIf(known -> isOf(known, key, end)) ? new Role(name, all) : this;
  }

  private static boolean isOf(Permission permission, ByteString key, ByteString end) {
    return permission.getKey().equals(key) && permission.getRangeEnd().equals(end);
  }

  private static int compare(Permission left, Permission right) {
    int byKey =
        ByteString.unsignedLexicographicalComparator().compare(left.getKey(), right.getKey());
    return byKey != 0
        ? byKey
        : ByteString.unsignedLexicographicalComparator()
            .compare(left.getRangeEnd(), right.getRangeEnd());
  }
}
