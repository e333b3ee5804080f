package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.SequentialKeys;
import io.quorate.model.Wire;
import io.quorate.proto.AppendRequest;
import io.quorate.proto.CommitRequest;
import io.quorate.proto.DeleteRangeRequest;
import io.quorate.proto.NumberUpdate;
import io.quorate.proto.Operation;
import io.quorate.proto.PrewriteRequest;
import io.quorate.proto.PutRequest;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.proto.TxnMutation;
import io.quorate.proto.TxnPut;
import io.quorate.proto.TxnRequest;
import io.quorate.proto.UpdateRequest;
import io.quorate.region.serve.lease.LeaseOwnerClient.Registered;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Stops each stage of a write in turn for five attempts of the SDK, which take 46 s, and counts the
 * work for each success.
 */
class SlowStagesTest {
  private static final int FIRST_ATTEMPT_MILLIS = 1_500;
  private static final int SLOW_ATTEMPTS = 5;
  private static final ByteString KEY = ByteString.copyFromUtf8("key");
  private static final ByteString VALUE = ByteString.copyFromUtf8("1");
  private static final ByteString TXN = ByteString.copyFromUtf8("0123456789abcdef");
  private static final io.quorate.proto.KeyRange ONLY_KEY =
      Wire.range(KeyRange.single(Bytes.of(KEY)));

  enum Stage {
    NONE,
    LEASE_OWNER,
    ORACLE,
    LOG
  }

  @TempDir
  Path directory;

  private final List<CompletableFuture<Optional<Registered>>> registrations = new ArrayList<>();
  private long sequence;

  @ParameterizedTest
  @EnumSource
  void eachWriteIsLoggedOnce(Stage slow) {
    try (LoneRegion region = open()) {
      PutRequest.Builder put = PutRequest.newBuilder().setKey(KEY).setValue(VALUE);
      assertThat(logged(region, slow, request -> request.setPut(put))).isOne();

      TxnRequest.Builder txn =
          TxnRequest.newBuilder().addSuccess(Operation.newBuilder().setPut(put));
      assertThat(logged(region, slow, request -> request.setTxn(txn))).isOne();

      UpdateRequest.Builder add = UpdateRequest.newBuilder()
          .setKey(KEY)
          .setUpdate(NumberUpdate.newBuilder().setAdd(5));
      assertThat(logged(region, slow, request -> request.setUpdate(add))).isOne();
      assertThat(region.responses.get(0).getUpdate().getValue()).isEqualTo(6);

      DeleteRangeRequest.Builder delete = DeleteRangeRequest.newBuilder().setRange(ONLY_KEY);
      assertThat(logged(region, slow, request -> request.setDeleteRange(delete)))
          .isOne();

      AppendRequest.Builder append = AppendRequest.newBuilder()
          .setPrefix(KEY)
          .setFrom(SequentialKeys.of(Bytes.of(KEY), 0).toByteString());
      assertThat(logged(region, slow, request -> request.setAppend(append))).isOne();
    }
  }

  @ParameterizedTest
  @EnumSource
  void eachStepOfATransactionIsLoggedOnce(Stage slow) {
    try (LoneRegion region = open()) {
      PrewriteRequest.Builder whole = prewrite(region).setAtOnce(true);
      assertThat(logged(region, slow, request -> request.setPrewrite(whole))).isOne();

      PrewriteRequest.Builder locks = prewrite(region).addSpans(ONLY_KEY);
      assertThat(logged(region, slow, request -> withoutKey(request).setPrewrite(locks)))
          .isOne();

      CommitRequest.Builder commit = CommitRequest.newBuilder()
          .setTxnId(TXN)
          .setPrimary(KEY)
          .addRanges(ONLY_KEY)
          .setCommitRevision(region.oracle.next(1).join().first());
      assertThat(logged(region, slow, request -> withoutKey(request).setCommit(commit)))
          .isOne();
    }
  }

  @ParameterizedTest
  @EnumSource
  void aPutUnderANewLeaseIsLoggedOnceWithItsRegistration(Stage slow) {
    try (LoneRegion region = open()) {
      PutRequest.Builder put = PutRequest.newBuilder().setKey(KEY).setLease(9);
      assertThat(logged(region, slow, request -> request.setPut(put))).isEqualTo(2);
      // An attempt that gets no revision loses its registration with it.
      assertThat(registrations).hasSize(slow == Stage.ORACLE ? SLOW_ATTEMPTS + 1 : 1);
    }
  }

  private LoneRegion open() {
    LoneRegion region = new LoneRegion(directory);

    region.leases.connect(
        (lease, range) -> {
          CompletableFuture<Optional<Registered>> response = new CompletableFuture<>();
          registrations.add(response);
          return response;
        },
        () -> {});
    return region;
  }

  private static PrewriteRequest.Builder prewrite(LoneRegion region) {
    return PrewriteRequest.newBuilder()
        .setTxnId(TXN)
        .setStartRevision(region.oracle.newestKnown().revision())
        .setPrimary(KEY)
        .setTtlMs(3_000)
        .addMutations(
            TxnMutation.newBuilder().setKey(KEY).setPut(TxnPut.newBuilder().setValue(VALUE)));
  }

  private static Request.Builder withoutKey(Request.Builder request) {
    return request.clearSequence().clearNewestKnown().clearRepeated();
  }

  /** Sends a write as the SDK does until it succeeds. Returns the number of logged commands. */
  private int logged(LoneRegion region, Stage slow, Consumer<Request.Builder> body) {
    int before = region.log.proposed().size();
    long newestKnown = region.host.lastRevision();
    boolean outcomeUnknown = false;
    sequence++;
    region.oracle.beSilent(slow == Stage.ORACLE);
    for (int attempt = 0; attempt <= SLOW_ATTEMPTS; attempt++) {
      int timeout = FIRST_ATTEMPT_MILLIS << attempt;
      Request.Builder request = region
          .request("")
          .setTimeoutMs(timeout)
          .setSequence(sequence)
          .setNewestKnown(newestKnown)
          .setRepeated(outcomeUnknown);
      body.accept(request);
      region.responses.clear();
      region.handle(request);
      runAllBut(region, attempt < SLOW_ATTEMPTS ? slow : Stage.NONE);
      if (!region.responses.isEmpty()) {
        break;
      }
      region.nanos += TimeUnit.MILLISECONDS.toNanos(timeout);
      region.host.tick();
      assertThat(region.responses).singleElement().matches(Response::hasRegionError);
      outcomeUnknown |= region.responses.get(0).getRegionError().hasIndeterminate();
    }
    region.oracle.beSilent(false);
    assertThat(region.responses)
        .singleElement()
        .matches(response -> !response.hasRegionError() && !response.hasRefusal());
    return region.log.proposed().stream().skip(before).reduce(0, Integer::sum);
  }

  private void runAllBut(LoneRegion region, Stage slow) {
    if (slow != Stage.LEASE_OWNER) {
      registrations.forEach(
          response -> response.complete(Optional.of(new Registered(1, 1, KeyRange.ALL))));
    }
    if (slow != Stage.ORACLE) {
      region.oracle.beSilent(false);
      region.oracle.respondToAll();
    }
    if (slow != Stage.LOG) {
      region.log.commitAll();
    }
  }
}
