package io.quorate.store.serve;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.auth.Principal;
import io.quorate.proto.Envelope;
import io.quorate.proto.PutRequest;
import io.quorate.proto.Refusal;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.raft.WriteDelay;
import io.quorate.region.serve.call.RegionRequest;
import io.quorate.region.serve.call.StageTimes;
import io.quorate.region.serve.call.StageTimes.Stage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SlowLogTest {
  private static final long MILLI = 1_000_000;
  private static final Request PUT = Request.newBuilder()
      .setRegionId(7)
      .setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("greeting")))
      .build();
  private static final Response DONE = Response.getDefaultInstance();

  private final List<String> lines = new ArrayList<>();
  private long now = 5;

  private void request(SlowLog log, long queueMillis, long lastMillis) {
    StageTimes times = log.begin();
    RegionRequest request = new RegionRequest(PUT, "", 0, 0, times);
    now += MILLI;
    request.reached(Stage.MAILBOX, now);
    now += queueMillis * MILLI;
    request.reached(Stage.QUEUE, now);
    now += lastMillis * MILLI;
    log.end(PUT, times, DONE);
  }

  @Test
  void slowRequestIsLoggedWithTheTimeOfEachStage() {
    SlowLog log = new SlowLog(Duration.ofMillis(100), () -> now, lines::add);
    request(log, 20, 30);
    assertThat(lines).isEmpty();
    request(log, 20, 200);
    assertThat(lines)
        .containsExactly("slow request: operation=put region=7 range=greeting result=OK"
            + " total_ms=221 mailbox_ms=1 queue_ms=20 execution_ms=200");
  }

  @Test
  void linesOfOneSecondAreLimitedAndTheRestIsCounted() {
    SlowLog log = new SlowLog(Duration.ofMillis(1), () -> now, lines::add);
    for (int i = 0; i < 15; i++) {
      request(log, 1, 1);
    }
    assertThat(lines).hasSize(10);
    request(log, 1, 1_000);
    assertThat(lines).hasSize(11).last().asString().endsWith(" suppressed=5");
  }

  @Test
  void logThatIsOffLogsNothing() {
    request(new SlowLog(Duration.ZERO, () -> now, lines::add), 20, 2_000);
    assertThat(lines).isEmpty();
  }

  @Test
  void delayedWriteNamesEachCauseAlsoIfItEndsWhileItWaits() {
    SlowLog log = new SlowLog(Duration.ofMillis(100), () -> now, lines::add);
    StageTimes times = log.begin();
    RegionRequest request = new RegionRequest(PUT, "", 0, 0, times);
    request.setDelay(WriteDelay.COMPACTIONS, now);
    request.setDelay(WriteDelay.LEARNER, now + 30 * MILLI);
    request.setDelay(null, now + 40 * MILLI);
    request.setDelay(WriteDelay.LEARNER, now + 100 * MILLI);
    now += 200 * MILLI;
    log.end(PUT, times, DONE);

    assertThat(lines)
        .singleElement()
        .asString()
        .endsWith(" delayed_by_compactions_ms=30 delayed_by_learner_ms=110");
  }

  @Test
  void auditedWritesNameUserKeyAndResult() {
    RegionDispatch refusing = (envelope, request, sink) -> sink.accept(Response.newBuilder()
        .setRefusal(Refusal.newBuilder().setCode(RefusalCode.PERMISSION_DENIED))
        .build());
    List<Response> responses = new ArrayList<>();
    DataAudit audit = new DataAudit(true, lines::add);
    audit
        .of(Principal.user("web", 1), refusing)
        .handle(Envelope.getDefaultInstance(), PUT, responses::add);
    assertThat(responses).hasSize(1);
    assertThat(lines)
        .containsExactly("user=web operation=put region=7 range=greeting result=PERMISSION_DENIED");
  }
}
