package io.quorate.testing;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.quorate.model.Bytes;
import io.quorate.proto.etcd.AuthEnableRequest;
import io.quorate.proto.etcd.AuthGrpc;
import io.quorate.proto.etcd.AuthRoleAddRequest;
import io.quorate.proto.etcd.AuthRoleGetRequest;
import io.quorate.proto.etcd.AuthRoleGrantPermissionRequest;
import io.quorate.proto.etcd.AuthRoleListRequest;
import io.quorate.proto.etcd.AuthUserAddRequest;
import io.quorate.proto.etcd.AuthUserGetRequest;
import io.quorate.proto.etcd.AuthUserGrantRoleRequest;
import io.quorate.proto.etcd.AuthUserListRequest;
import io.quorate.proto.etcd.AuthenticateRequest;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrpc;
import io.quorate.proto.etcd.LeaseLeasesRequest;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import io.quorate.proto.etcd.MaintenanceGrpc;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.SnapshotRequest;
import io.quorate.proto.etcd.SnapshotResponse;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.auth.Permission;
import io.quorate.proto.etcd.auth.UserAddOptions;
import io.quorate.proto.etcd.mvcc.KeyValue;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * Data on which copies have failed. It is written and read through etcd's API, so it fits into etcd
 * and into Quorate. Not thread-safe.
 */
public final class AwkwardData {
  /** Keys at which a cluster can be split, so that each kind of data lies in several regions. */
  public static final List<String> SPLIT_KEYS = List.of("leased/5", "mixed/0200", "s");

  public static final String ROOT_PASSWORD = "root secret";

  /** A user who may write {@code mixed/} and read {@code leased/}. */
  public static final String USER = "app";

  public static final String PASSWORD = "app secret";

  /** Key under a lease of two seconds. It is not part of a {@link Content}. */
  public static final String EXPIRING_KEY = "quorate.test/expiring";

  private static final String MANY =
      "many/some-controller-7d9f8b6c5d-x2x4z.17c3a9-and-a-long-name-for-each-of-its-events/";
  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);
  private static final int TXN_PUTS = 128;

  private final Channel plain;
  private final Random random = new Random(36);
  private Channel channel;

  /**
   * Everything that a copy must have.
   *
   * @param keys all fields of each key, with a checksum in place of the value
   * @param leases granted time to live by id
   * @param users roles by user
   * @param roles permissions by role
   */
  public record Content(
      List<String> keys,
      Map<Long, Long> leases,
      Map<String, List<String>> users,
      Map<String, List<Permission>> roles) {}

  public AwkwardData(Channel channel) {
    this.plain = channel;
    this.channel = channel;
  }

  /** Returns the channel with the current user. */
  public Channel channel() {
    return channel;
  }

  private KVGrpc.KVBlockingStub kv() {
    return KVGrpc.newBlockingStub(channel).withMaxInboundMessageSize(Integer.MAX_VALUE);
  }

  private AuthGrpc.AuthBlockingStub auth() {
    return AuthGrpc.newBlockingStub(channel);
  }

  private static ByteString text(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private ByteString bytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  /**
   * Writes keys and leases.
   *
   * @param requestBytes size of the largest put
   */
  public AwkwardData write(int requestBytes) {
    putAll(400, i -> put(text(String.format(Locale.ROOT, "mixed/%04d", i)), bytes(1_000)));
    for (String key : List.of("mixed/0199-large", "mixed/0400-large")) {
      // The key and the value each have a tag and a length.
      int overhead = 3 + CodedOutputStream.computeUInt32SizeNoTag(requestBytes);
      var _ =
          kv().put(put(text(key), bytes(requestBytes - key.length() - overhead)).build());
    }
    putAll(20, i -> put(text("small/" + i), bytes(i % 2)));
    putAll(256, i -> put(ByteString.copyFrom(new byte[] {(byte) i, 0, (byte) 0xff}), bytes(3)));
    putAll(200, i -> put(text("long/" + "p".repeat(1_000) + i), bytes(1)));
    putAll(10, i -> put(text("small/" + i), text("second")));
    var _ =
        kv().deleteRange(DeleteRangeRequest.newBuilder().setKey(text("small/3")).build());
    long lease = grant(3_000, 0);
    long negative = grant(4_000, -7);
    grant(5_000, 0);
    putAll(10, i -> put(text("leased/" + i), bytes(8)).setLease(i % 2 == 0 ? lease : negative));
    return this;
  }

  /** Writes {@link #EXPIRING_KEY}, whose lease is in its last seconds. */
  public void writeExpiring() {
    var _ = kv().put(put(text(EXPIRING_KEY), bytes(1)).setLease(grant(2, 0)).build());
  }

  /** Writes keys that {@link #deleteMany} deletes. About 8,000 of them are 1 MiB of changes. */
  public void writeMany(int keys) {
    putAll(keys, i -> put(text(MANY + String.format(Locale.ROOT, "%07d", i)), bytes(4)));
  }

  /** Deletes the keys of {@link #writeMany} in one revision, and returns it. */
  public long deleteMany() {
    return kv().deleteRange(DeleteRangeRequest.newBuilder()
            .setKey(text(MANY))
            .setRangeEnd(text(MANY + "~"))
            .build())
        .getHeader()
        .getRevision();
  }

  private long grant(long ttlSeconds, long id) {
    return LeaseGrpc.newBlockingStub(channel)
        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).setID(id).build())
        .getID();
  }

  private static PutRequest.Builder put(ByteString key, ByteString value) {
    return PutRequest.newBuilder().setKey(key).setValue(value);
  }

  private void putAll(int keys, IntFunction<PutRequest.Builder> put) {
    for (int from = 0; from < keys; from += TXN_PUTS) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int i = from; i < Math.min(keys, from + TXN_PUTS); i++) {
        txn.addSuccess(RequestOp.newBuilder().setRequestPut(put.apply(i)));
      }
      var _ = kv().txn(txn.build());
    }
  }

  /**
   * Adds the users {@code root} and {@link #USER}, and a user without a password, all without
   * roles.
   */
  public AwkwardData addUsers() {
    auth()
        .userAdd(AuthUserAddRequest.newBuilder()
            .setName("root")
            .setPassword(ROOT_PASSWORD)
            .build());
    auth()
        .userAdd(
            AuthUserAddRequest.newBuilder().setName(USER).setPassword(PASSWORD).build());
    auth()
        .userAdd(AuthUserAddRequest.newBuilder()
            .setName("certified")
            .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
            .build());
    return this;
  }

  /** Adds roles and grants them. */
  public AwkwardData addRoles() {
    addRole("writer", Permission.Type.READWRITE, text("mixed/"), text("mixed0"), USER);
    addRole("reader", Permission.Type.READ, text("leased/"), text("leased0"), USER);
    addRole(
        "tail",
        Permission.Type.WRITE,
        ByteString.copyFrom(new byte[] {(byte) 0xf0}),
        ALL,
        "certified");
    return this;
  }

  private void addRole(
      String role, Permission.Type type, ByteString key, ByteString end, String user) {
    auth().roleAdd(AuthRoleAddRequest.newBuilder().setName(role).build());
    auth()
        .roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
            .setName(role)
            .setPerm(Permission.newBuilder().setPermType(type).setKey(key).setRangeEnd(end))
            .build());
    grantRole(user, role);
  }

  private void grantRole(String user, String role) {
    var _ = auth()
        .userGrantRole(
            AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build());
  }

  /** Enables authentication, and continues as root. */
  public AwkwardData enableAuth() {
    grantRole("root", "root");
    var _ = auth().authEnable(AuthEnableRequest.getDefaultInstance());
    return logIn("root", ROOT_PASSWORD);
  }

  /** Continues as a user. */
  public AwkwardData logIn(String user, String password) {
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
        AuthGrpc.newBlockingStub(plain)
            .authenticate(AuthenticateRequest.newBuilder()
                .setName(user)
                .setPassword(password)
                .build())
            .getToken());
    channel =
        ClientInterceptors.intercept(plain, MetadataUtils.newAttachHeadersInterceptor(headers));
    return this;
  }

  /** Returns whether a key exists. */
  public boolean has(String key) {
    return kv().range(RangeRequest.newBuilder().setKey(text(key)).build()).getCount() > 0;
  }

  /** Writes a file as {@code etcdctl snapshot save} does. */
  public Path saveSnapshot(Path file) throws IOException {
    try (OutputStream out = Files.newOutputStream(file)) {
      Iterator<SnapshotResponse> parts =
          MaintenanceGrpc.newBlockingStub(channel).snapshot(SnapshotRequest.getDefaultInstance());
      while (parts.hasNext()) {
        parts.next().getBlob().writeTo(out);
      }
    }
    return file;
  }

  /**
   * Reads the current content, without the keys and the short leases that the tools create for
   * themselves.
   */
  public Content read() {
    Map<Long, Long> leases = new TreeMap<>();
    LeaseGrpc.LeaseBlockingStub stub = LeaseGrpc.newBlockingStub(channel);
    stub.leaseLeases(LeaseLeasesRequest.getDefaultInstance())
        .getLeasesList()
        .forEach(lease -> leases.put(
            lease.getID(),
            stub.leaseTimeToLive(
                    LeaseTimeToLiveRequest.newBuilder().setID(lease.getID()).build())
                .getGrantedTTL()));
    leases.values().removeIf(ttl -> ttl < 60);
    Map<String, List<String>> users = new TreeMap<>();
    for (String user : auth().userList(AuthUserListRequest.getDefaultInstance()).getUsersList()) {
      users.put(
          user,
          List.copyOf(auth()
              .userGet(AuthUserGetRequest.newBuilder().setName(user).build())
              .getRolesList()));
    }
    Map<String, List<Permission>> roles = new TreeMap<>();
    for (String role : auth().roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList()) {
      roles.put(
          role,
          auth().roleGet(AuthRoleGetRequest.newBuilder().setRole(role).build()).getPermList());
    }
    return new Content(
        keys(kv -> " create=" + kv.getCreateRevision() + " mod=" + kv.getModRevision() + " version="
            + kv.getVersion() + " lease=" + kv.getLease()),
        leases,
        users,
        roles);
  }

  /** Reads only keys and values, for copies that have revisions of their own. */
  public List<String> values() {
    return keys(kv -> "");
  }

  private List<String> keys(Function<KeyValue, String> fields) {
    List<String> keys = new ArrayList<>();
    for (ByteString from = ALL; ; ) {
      RangeResponse page = kv().range(RangeRequest.newBuilder()
          .setKey(from)
          .setRangeEnd(ALL)
          .setLimit(5_000)
          .build());
      for (KeyValue kv : page.getKvsList()) {
        from = kv.getKey().concat(ALL);
        if (!kv.getKey().startsWith(text("quorate."))) {
          keys.add(Bytes.of(kv.getKey()) + " "
              + UUID.nameUUIDFromBytes(kv.getValue().toByteArray()) + fields.apply(kv));
        }
      }
      if (!page.getMore()) {
        return keys;
      }
    }
  }
}
