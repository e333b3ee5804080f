package io.quorate.client;

import io.quorate.api.Api;
import io.quorate.auth.ClusterKey;

/** Identity of a client, with the proof for it. */
@Api
public sealed interface Credentials {
  /** Identifies a user of the cluster. Ignored while authentication is disabled. */
  static Credentials user(String name, String password) {
    return new User(name, password);
  }

  /** Identifies a process of the cluster, which has all permissions. */
  static Credentials system(ClusterKey key) {
    return new Member(key);
  }

  /** Name and password of a user. */
  record User(String name, String password) implements Credentials {
    /** Omits the password, so that it cannot appear in a log. */
    @Override
    public String toString() {
      return "user " + name;
    }
  }

  /** Key of the cluster, which all its processes share. */
  record Member(ClusterKey key) implements Credentials {}
}
