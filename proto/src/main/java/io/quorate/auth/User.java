package io.quorate.auth;

import io.quorate.api.Internal;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A user of the cluster. Immutable.
 *
 * @param name unique
 * @param passwordHash bcrypt hash; empty if the user has no password, or where hashes are not
 *     disclosed
 * @param noPassword whether the user authenticates only with a client certificate
 * @param roles names of the user's roles
 * @param since auth revision that set the password; older tokens are invalid
 * @hidden
 */
@Internal
public record User(
    String name, String passwordHash, boolean noPassword, SortedSet<String> roles, long since) {
  /** The role with all permissions. */
  public static final String ROOT = "root";

  public User {
    roles = Collections.unmodifiableSortedSet(new TreeSet<>(roles));
  }

  public boolean isRoot() {
    return roles.contains(ROOT);
  }

  User withRole(String role) {
    SortedSet<String> all = new TreeSet<>(roles);
    all.add(role);
    return new User(name, passwordHash, noPassword, all, since);
  }

  User withoutRole(String role) {
    SortedSet<String> all = new TreeSet<>(roles);
    all.remove(role);
    return new User(name, passwordHash, noPassword, all, since);
  }

  User withPassword(String hash, long at) {
    return new User(name, hash, noPassword, roles, at);
  }

  /** Omits the password hash. */
  @Override
  public String toString() {
    return "user " + name + " " + roles;
  }
}
