package io.quorate.raft.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.proto.RaftHeartbeatResponse;
import io.quorate.proto.RaftMessage;
import io.quorate.raft.GroupId;
import io.quorate.raft.GroupSeed;
import io.quorate.raft.LogEntry;
import io.quorate.raft.Membership;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.SnapshotHooks;
import io.quorate.raft.StateMachine;
import io.quorate.raft.storage.PeerIds;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.raft.storage.RaftDatabaseConfig;
import io.quorate.raft.storage.SnapshotMetadata;
import io.quorate.raft.transport.Inbound;
import io.quorate.raft.transport.MessageTypes;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.WriteBatch;

/** One follower has the entries 2 to 4 of term 3, and has applied the first two. */
class HistoryCheckTest {
  private static final long CLUSTER = 7;
  private static final GroupId GROUP = new GroupId(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String DIVERGED = "another history";

  @TempDir
  Path directory;

  private final Letters machine = new Letters();
  private RaftDatabase database;
  private RaftHost host;

  private static final class Letters implements StateMachine<Boolean>, SnapshotHooks {
    final List<String> applied = new CopyOnWriteArrayList<>();

    @Override
    public long appliedIndex() {
      return 0;
    }

    @Override
    public List<Boolean> apply(List<LogEntry> entries) {
      entries.forEach(entry -> applied.add(entry.data().toUtf8()));
      return Collections.nCopies(entries.size(), true);
    }

    @Override
    public void save(OutputStream out) {}

    @Override
    public void load(InputStream in) {}
  }

  @BeforeEach
  void start() {
    database = RaftDatabase.open(directory, List.of(), RaftDatabaseConfig.defaults());
    host = open();
    List<ReplicaId> voters =
        LongStream.of(1, 2, 3).mapToObj(store -> new ReplicaId(store, store)).toList();
    try (WriteBatch batch = new WriteBatch()) {
      host.seed(batch, new GroupSeed(GROUP, 1, 1, Membership.ofVoters(voters)));
      database.write(batch);
    }
    host.start(GROUP, voters.get(0), machine, Snapshots.smallState(machine));
    assertThat(send(append(3, 1, 1, "abc").setCommittedIndex(3))).isEqualTo("true");
    Awaitility.await()
        .atMost(TIMEOUT)
        .until(() -> host.recovery().logEnd(GROUP).orElseThrow().applied() == 3);
  }

  private RaftHost open() {
    return RaftHost.open(
        RaftConfig.defaults(CLUSTER, 1, 1),
        database,
        store -> Optional.empty(),
        address -> {
          throw new IllegalStateException("no store to connect to: " + address);
        },
        new SimpleMeterRegistry());
  }

  @AfterEach
  void stop() {
    host.close();
    database.close();
  }

  private static String peer(long store) {
    return new PeerIds(CLUSTER).toPeer(new ReplicaId(store, store)).toString();
  }

  /** Each letter is an entry of the leader's term. */
  private static AppendEntriesRequest.Builder append(
      long term, long previousIndex, long previousTerm, String letters) {
    EntryMeta entry = EntryMeta.newBuilder()
        .setTerm(term)
        .setType(EntryType.ENTRY_TYPE_DATA)
        .setDataLen(1)
        .build();
    return AppendEntriesRequest.newBuilder()
        .setGroupId("group")
        .setServerId(peer(2))
        .setPeerId(peer(1))
        .setTerm(term)
        .setPrevLogIndex(previousIndex)
        .setPrevLogTerm(previousTerm)
        .setCommittedIndex(0)
        .addAllEntries(Collections.nCopies(letters.length(), entry))
        .setData(ByteString.copyFromUtf8(letters));
  }

  private static AppendEntriesRequest.Builder probe(char letterOfEntryFour) {
    CRC32C checksum = new CRC32C();
    checksum.update(letterOfEntryFour);
    return append(3, 4, 3, "")
        .setData(ByteString.copyFrom(ByteBuffer.allocate(20)
            .putLong(4)
            .putLong(3)
            .putInt((int) checksum.getValue())
            .flip()));
  }

  private String send(AppendEntriesRequest.Builder request) {
    return send(MessageTypes::isAppend, request.build());
  }

  /** Returns whether an append has succeeded, another response, or the reason of a refusal. */
  private String send(IntPredicate type, Message request) {
    CompletableFuture<String> result = new CompletableFuture<>();
    RaftMessage message = RaftMessage.newBuilder()
        .setType(IntStream.iterate(0, next -> next + 1).filter(type).findFirst().orElseThrow())
        .setGroupId(GROUP.value())
        .setToReplica(1)
        .setPayload(request.toByteString())
        .build();
    host.inbound().request(2, message, new Inbound.Responder() {
      @Override
      public void respond(long callId, Message response) {
        result.complete(String.valueOf(
            response instanceof AppendEntriesResponse append ? append.getSuccess() : response));
      }

      @Override
      public void refuse(long callId, String reason) {
        result.complete(reason);
      }

      @Override
      public void onHeartbeats(List<RaftHeartbeatResponse> responses) {}
    });
    return result.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }

  private void assertDiverges(AppendEntriesRequest.Builder request) {
    assertThat(send(request)).contains(DIVERGED);
    assertThat(host.divergence()).succeedsWithin(TIMEOUT).asString().contains(DIVERGED);
    assertThat(send(append(9, 4, 3, "d").setCommittedIndex(5))).contains(DIVERGED);
    assertThat(machine.applied).containsExactly("a", "b");
    assertThatThrownBy(this::open).hasMessageContaining(DIVERGED);
  }

  @Test
  void aProbeAtAnAppliedEntryOfAnotherTermStopsTheHost() {
    assertDiverges(append(4, 3, 4, ""));
  }

  @Test
  void noAppliedEntryIsReplaced() {
    assertDiverges(append(4, 2, 3, "xyz"));
  }

  @Test
  void aProbeRevealsAnotherEntryOfTheSameTerm() {
    assertThat(send(probe('c'))).isEqualTo("true");
    assertDiverges(probe('x'));
  }

  @Test
  void repeatedEntriesRevealOtherDataOfTheSameTerm() {
    assertThat(send(append(3, 1, 1, "abc"))).isEqualTo("true");
    assertDiverges(append(3, 1, 1, "abx"));
  }

  @Test
  void logThatASnapshotIsAboutToReplaceIsNoContradiction() throws ReflectiveOperationException {
    Field groups = RaftHost.class.getDeclaredField("groups");
    groups.setAccessible(true);
    Group group = (Group) Objects.requireNonNull(((Map<?, ?>) groups.get(host)).get(GROUP.value()));
    group.loaded(new SnapshotMetadata(10, 5, group.membership(), Optional.empty()));

    assertThat(send(append(5, 4, 4, ""))).isEqualTo("false");
    assertThat(host.divergence()).isNotDone();
  }

  @Test
  void uncommittedEntriesAndDeposedLeadersAreNoContradiction() {
    assertThat(send(append(5, 4, 4, ""))).isEqualTo("false");
    assertThat(send(append(5, 3, 3, "x"))).isEqualTo("true");
    assertThat(send(append(2, 1, 1, "pq"))).isEqualTo("false");

    assertThat(send(append(5, 4, 5, "y"))).isEqualTo("true");
    assertThat(host.divergence()).isNotDone();
  }

  @Test
  void aLaterTermDoesNotElectALogWithoutTheAppliedEntries() {
    RequestVoteRequest candidate = RequestVoteRequest.newBuilder()
        .setGroupId("group")
        .setServerId(peer(3))
        .setPeerId(peer(1))
        .setTerm(9)
        .setLastLogTerm(8)
        .setLastLogIndex(3)
        .setPreVote(false)
        .build();

    assertThat(send(MessageTypes::isVote, candidate)).contains("lacks an entry");
  }
}
