package io.quorate.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.file.Directories;
import io.quorate.file.FileStatus;
import io.quorate.file.OwnerOnly;
import io.quorate.placement.node.member.MemberIdentityStore;
import io.quorate.proto.PlacementSettings;
import io.quorate.proto.ServerDescription.Stage;
import io.quorate.proto.ServerMembership;
import io.quorate.raft.storage.DataDirectory;
import io.quorate.store.StoreStartException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The data directory of a server: {@code server} with its identity, membership and key,
 * {@code store}, and {@code pd-ID}. Locked against a second process. Blocks on disk I/O, except
 * where noted. Thread-safe.
 */
public final class ServerDirectory implements AutoCloseable {
  private final Path root;
  private final DataDirectory own;
  private volatile ServerIdentity identity;
  private volatile ServerMembership membership;

  private ServerDirectory(Path root, DataDirectory own) throws IOException {
    this.root = root;
    this.own = own;
    membership =
        ServerFiles.MEMBERSHIP.read(own.path()).orElse(ServerMembership.getDefaultInstance());
    Optional<byte[]> stored = own.readIdentity();
    if (stored.isPresent()) {
      identity = ServerIdentity.decode(new String(stored.get(), UTF_8));
    } else {
      identity = ServerIdentity.empty(
          new SecureRandom().nextLong(), hasData(root) ? Stage.JOINING : Stage.NEW);
      own.writeIdentity(identity.encode().getBytes(UTF_8));
    }
  }

  /** Returns the directory of the server's store. */
  public static Path store(Path root) {
    return root.resolve("store");
  }

  /** Returns the directory of the server's own files. */
  static Path own(Path root) {
    return root.resolve("server");
  }

  /** Returns the file of the cluster key that a server has generated, if it exists. */
  public static Optional<Path> generatedKey(Path root) {
    return Optional.of(keyFile(root)).filter(FileStatus::exists);
  }

  static Path keyFile(Path root) {
    return own(root).resolve("cluster-key");
  }

  /** Creates the directory if it is missing. Changes nothing in that of another program. */
  static ServerDirectory open(Path root) {
    refuseForeign(root);
    DataDirectory own;
    try {
      own = DataDirectory.open(own(root), "identity", "server");
    } catch (DataDirectory.RefusedException e) {
      throw new StoreStartException(String.valueOf(e.getMessage()));
    }
    try {
      OwnerOnly.warnIfOpen(root);
      return new ServerDirectory(root, own);
    } catch (IOException | UncheckedIOException e) {
      own.close();
      throw new StoreStartException(own.identityFile() + " cannot be used (" + e.getMessage()
          + "): check the disk, its permissions and the version of this program");
    }
  }

  private static void refuseForeign(Path root) {
    if (Files.exists(root.resolve("member"))) {
      throw new StoreStartException(
          "data directory " + root
              + " belongs to etcd and was not changed. Start with a new --data-dir, and move the data in: from the running etcd with 'quorate migrate', or from a file of 'etcdctl snapshot save' with 'quorate restore'");
    }
    if (Files.exists(root.resolve("db"))) {
      throw new StoreStartException(
          "data directory " + root
              + " belongs to 'store run' or 'pd run'. To take over a store, move its directory to DIR/store, and start with --data-dir DIR and --join");
    }
  }

  private static boolean hasData(Path root) throws IOException {
    try (Stream<Path> files = Files.list(root)) {
      return files.anyMatch(file -> file.getFileName().toString().matches("store|pd(-.*)?")
          && Files.exists(file.resolve("db")));
    }
  }

  /** Does not block. */
  ServerIdentity identity() {
    return identity;
  }

  /** Replaces the identity. The change is durable when the method returns. */
  synchronized void write(ServerIdentity changed) {
    if (changed.equals(identity)) {
      return;
    }
    own.writeIdentity(changed.encode().getBytes(UTF_8));
    identity = changed;
  }

  /** Does not block. */
  ServerMembership membership() {
    return membership;
  }

  /** Replaces the membership. The change is durable when the method returns. */
  synchronized void write(ServerMembership changed) {
    if (changed.equals(membership)) {
      return;
    }
    try {
      ServerFiles.MEMBERSHIP.write(own.path(), changed);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    membership = changed;
  }

  /**
   * Each PD member and each rebuild has a directory of its own, so none is renamed or used twice.
   */
  Path placement() {
    ServerIdentity now = identity;
    return root.resolve("pd-" + now.placementId()
        + (now.rebuild().isEmpty() ? "" : "-" + URLEncoder.encode(now.rebuild(), UTF_8)));
  }

  /** Returns the settings that the PD member has from a leader of release 0.9. */
  PlacementSettings readSettings() {
    try {
      return ServerFiles.SETTINGS.read(own.path()).orElse(PlacementSettings.getDefaultInstance());
    } catch (IOException e) {
      throw new StoreStartException("server/" + ServerFiles.SETTINGS.name() + " cannot be read ("
          + e + "): remove it, and give this server the options of the other placement drivers");
    }
  }

  /** Replaces the inherited settings. The change is durable when the method returns. */
  synchronized void write(PlacementSettings inherited) {
    try {
      ServerFiles.SETTINGS.write(own.path(), inherited);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns whether the server has run before, and its PD member has no data. */
  boolean lacksPlacementData() {
    return (hasStoreData() || membership.getClusterId() != 0) && !hasPlacementData();
  }

  boolean hasStoreData() {
    return FileStatus.exists(store(root).resolve("db"));
  }

  boolean hasPlacementData() {
    try {
      return MemberIdentityStore.exists(placement());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    own.close();
  }

  /** Deletes the inherited settings, if there are any. */
  synchronized void deleteSettings() {
    try {
      Files.deleteIfExists(own.path().resolve(ServerFiles.SETTINGS.name()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Deletes the data of all PD members that the server has had. Its identity must name none. */
  void deletePlacementData() {
    try (DirectoryStream<Path> members = Files.newDirectoryStream(root, "pd-[0-9]*")) {
      members.forEach(Directories::delete);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
