package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import com.google.protobuf.TextFormat.ParseException;
import io.quorate.client.QuorateClient;
import io.quorate.proto.AdministerRequest;

/** Creates the users of a test cluster. Each has the password secret. */
final class Users {
  private Users() {}

  static void addRoot(EmbeddedCluster cluster) throws ParseException {
    administer(cluster, "user_add {name: 'root' password: 'secret'}");
    administer(cluster, "grant_role {user: 'root' role: 'root'}");
  }

  /** Adds a user with a permission for the prefix app/. */
  static void add(EmbeddedCluster cluster, String name, String permission) throws ParseException {
    add(cluster.client(), name, permission);
  }

  static void add(QuorateClient client, String name, String permission) throws ParseException {
    administer(client, "user_add {name: '%s' password: 'secret'}".formatted(name));
    administer(client, "role_add {name: '%s'}".formatted(name));
    administer(
        client,
        "grant_permission {name: '%s' perm {permType: %s key: 'app/' range_end: 'app0'}}"
            .formatted(name, permission));
    administer(client, "grant_role {user: '%s' role: '%s'}".formatted(name, name));
  }

  static void enable(EmbeddedCluster cluster) throws ParseException {
    administer(cluster, "enable {}");
  }

  static void administer(EmbeddedCluster cluster, String request) throws ParseException {
    administer(cluster.client(), request);
  }

  static void administer(QuorateClient client, String request) throws ParseException {
    assertThat(client
            .placement()
            .auth()
            .administer(TextFormat.parse(request, AdministerRequest.class))
            .join()
            .getRefusal())
        .isEmpty();
  }
}
