package io.quorate.datamove.model;

import io.quorate.auth.AuthImage;
import io.quorate.client.KeyValue;
import io.quorate.datamove.backup.BackupSource;
import io.quorate.datamove.backup.Manifest;
import io.quorate.model.Bytes;
import io.quorate.proto.AuthRules;
import io.quorate.proto.AuthUser;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A well-formed backup with extreme numbers, as a tenant can bring it. Immutable. */
record AlteredBackup(Manifest manifest, AuthImage users, List<KeyValue> keys)
    implements BackupSource {
  /** Its user with a password. */
  static final String USER = "imported";

  static AlteredBackup draw(Random random) {
    long revision =
        oneOf(random, 100, 100, 100, 1L << 40, (1L << 52) - 10, (1L << 61) - 10, Long.MAX_VALUE);
    long lease = oneOf(random, 0, 1, -1);
    List<KeyValue> keys = Stream.of("app/0", "app/1")
        .map(key -> new KeyValue(
            Bytes.utf8(key),
            Bytes.utf8("7"),
            oneOf(random, 1, revision),
            revision,
            oneOf(random, 1, Long.MAX_VALUE),
            lease))
        .toList();
    List<Manifest.BackupLease> leases = lease == 0
        ? List.of()
        : List.of(new Manifest.BackupLease(lease, oneOf(random, 0, 600, 600, -1, Long.MAX_VALUE)));
    String hash = String.format(
        Locale.ROOT, "$2a$%02d$%s", oneOf(random, 0, 4, 12, 24, 31, 99), ".".repeat(53));
    AuthImage users = AuthImage.of(AuthRules.newBuilder()
        .addUsers(AuthUser.newBuilder().setName(USER).setPasswordHash(hash))
        .build());
    Manifest.BackupFile file =
        new Manifest.BackupFile("keys", Manifest.BackupFile.KEYS, keys.size(), 0, 0);
    return new AlteredBackup(
        new Manifest(Manifest.FORMAT, "1", revision, 0, keys.size(), leases, List.of(file)),
        users,
        keys);
  }

  private static long oneOf(Random random, long... values) {
    return values[random.nextInt(values.length)];
  }

  @Override
  public Optional<AuthImage> auth() {
    return Optional.of(users);
  }

  @Override
  public void verify(Manifest.BackupFile file) {
    // It has no bytes that could be corrupt.
  }

  @Override
  public void read(Manifest.BackupFile file, Consumer<List<KeyValue>> each) {
    each.accept(keys);
  }
}
