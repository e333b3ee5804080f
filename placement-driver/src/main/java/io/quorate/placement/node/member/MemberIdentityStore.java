package io.quorate.placement.node.member;

import io.quorate.file.FileStatus;
import io.quorate.placement.node.PlacementConfig;
import io.quorate.placement.node.PlacementStartException;
import io.quorate.proto.MembersResponse;
import io.quorate.raft.storage.DataDirectory;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.raft.storage.RaftDatabaseConfig;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the identity of a PD member in its data directory, and locks the directory against a
 * second process. Blocks on disk I/O. Thread-safe.
 */
public final class MemberIdentityStore implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberIdentityStore.class);
  private static final Duration VOTER_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration VOTER_RETRY_PAUSE = Duration.ofMillis(500);
  private static final String IDENTITY_FILE = "IDENTITY";

  private final DataDirectory directory;
  private volatile Identity identity;

  private MemberIdentityStore(DataDirectory directory, Identity identity) {
    this.directory = directory;
    this.identity = identity;
  }

  /**
   * Locks the directory and reads its identity, or creates one.
   *
   * @param draw returns random numbers for a new identity
   * @param others returns the responses of the other configured members; called only for a new
   *     identity
   */
  public static MemberIdentityStore open(
      PlacementConfig config, LongSupplier draw, Supplier<Map<Long, MembersResponse>> others) {
    DataDirectory directory;
    try {
      directory = DataDirectory.open(config.dataDir(), IDENTITY_FILE, "PD");
    } catch (DataDirectory.RefusedException e) {
      throw new PlacementStartException(String.valueOf(e.getMessage()));
    }
    try {
      return new MemberIdentityStore(directory, readOrCreate(directory, config, draw, others));
    } catch (IOException | UncheckedIOException e) {
      directory.close();
      throw new PlacementStartException("data directory " + config.dataDir() + " cannot be used ("
          + e + "): check its permissions, or choose another --data-dir");
    } catch (PlacementStartException e) {
      directory.close();
      throw e;
    }
  }

  /**
   * Requests the states of the other members, repeatedly if a voter is needed: it may be starting
   * or busy.
   */
  private static Map<Long, MembersResponse> awaitVoter(
      PlacementConfig config, Supplier<Map<Long, MembersResponse>> others) {
    long deadlineNanos = System.nanoTime() + VOTER_TIMEOUT.toNanos();
    Map<Long, MembersResponse> states = others.get();
    while (NewIdentity.lacksVoter(config, states)
        && System.nanoTime() - deadlineNanos < 0
        && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(VOTER_RETRY_PAUSE.toNanos());
      states = others.get();
    }
    return states;
  }

  private static Identity readOrCreate(
      DataDirectory directory,
      PlacementConfig config,
      LongSupplier draw,
      Supplier<Map<Long, MembersResponse>> others)
      throws IOException {
    Optional<byte[]> stored = directory.readIdentity();
    if (stored.isEmpty()) {
      Identity created = NewIdentity.of(config, awaitVoter(config, others), draw);
      write(directory, created);
      if (!created.rebuild().isEmpty()) {
        LOG.warn(
            "data directory created for a rebuild, users and roles are lost and authentication is off after it: rebuild={}",
            created.rebuild());
      }
      return created;
    }
    Properties properties = new Properties();
    properties.load(new ByteArrayInputStream(stored.get()));
    Identity identity = Identity.of(properties, directory.identityFile().toString());
    if (identity.member() != config.memberId()) {
      throw new PlacementStartException("data directory " + config.dataDir()
          + " belongs to PD member " + identity.member() + ", this is member " + config.memberId()
          + ": use a separate --data-dir for each member");
    }

    return identity;
  }

  /** Refuses another member list than the first one while the group has never changed. */
  public void requireOriginalMembers(PlacementConfig config) {
    Set<Long> members = NewIdentity.configuredMembers(config);
    if (identity.addresses().isEmpty() && !identity.members().equals(members)) {
      throw new PlacementStartException(
          "data directory " + config.dataDir() + " belongs to a PD group of members "
              + Identity.joined(identity.members()) + ", but the configured members are "
              + Identity.joined(members)
              + ": start it with its original member list, and change the group with 'quorate pd add' or 'remove'");
    }
  }

  /** Returns whether a member has been started in the directory. */
  public static boolean exists(Path dataDir) throws IOException {
    return FileStatus.exists(dataDir.resolve(IDENTITY_FILE));
  }

  /** Does not block. */
  public Identity identity() {
    return identity;
  }

  /** Changes the identity. The change is durable when the method returns. */
  public synchronized void update(UnaryOperator<Identity> change) {
    Identity changed = change.apply(identity);
    write(directory, changed);
    identity = changed;
  }

  /** Returns the recorded feature level; 0 if there is none. */
  public long level() {
    return directory.level();
  }

  /** Records the cluster's feature level. The record is durable when the method returns. */
  public void recordLevel(long level) {
    directory.recordLevel(level);
  }

  /**
   * Opens the member's database, or creates it for a new member.
   *
   * @throws DataLossException if the member has lost it, or a part of it
   */
  public RaftDatabase openDatabase(RaftDatabaseConfig config) {
    if (identity.seeded()) {
      directory.requireDatabase();
    }
    return RaftDatabase.open(directory.database(), List.of(), config);
  }

  private static void write(DataDirectory directory, Identity identity) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      identity.toProperties().store(bytes, "Whose data this is. Do not edit, do not copy.");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    directory.writeIdentity(bytes.toByteArray());
  }

  @Override
  public void close() {
    directory.close();
  }
}
