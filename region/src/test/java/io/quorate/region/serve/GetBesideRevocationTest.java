package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.model.KeyRange;
import io.quorate.proto.LeaseStripRequest;
import io.quorate.proto.PutRequest;
import io.quorate.proto.Response;
import io.quorate.region.serve.lease.LeaseOwnerClient;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GetBesideRevocationTest {
  private static final long LEASE = 7;

  @Test
  void onlyTheGetsOfItsKeysWaitForARevocationThatWaitsForPd(@TempDir Path directory) {
    try (LoneRegion region = new LoneRegion(directory)) {
      region.leases.connect(
          (lease, range) -> CompletableFuture.completedFuture(
              Optional.of(new LeaseOwnerClient.Registered(1, 1, KeyRange.ALL))),
          () -> {});
      ByteString leased = ByteString.copyFromUtf8("leased");
      region.handle(
          region.request("").setPut(PutRequest.newBuilder().setKey(leased).setLease(LEASE)));
      region.put("quiet");
      region.log.completeAll();
      assertThat(region.responses).hasSize(2).allMatch(Response::hasPut);
      region.responses.clear();

      region.oracle.beSilent(true);
      region.handle(region
          .request("")
          .setLeaseStrip(
              LeaseStripRequest.newBuilder().setAt(leased).setId(LEASE).setGrantRevision(1)));
      region.get("leased");
      region.get("quiet");
      region.log.completeAll();
      assertThat(region.responses)
          .singleElement()
          .matches(response -> response.getGet().getKv().getKey().toStringUtf8().equals("quiet"));
      region.responses.clear();

      region.oracle.respondToAll();
      region.log.completeAll();
      assertThat(region.responses)
          .filteredOn(Response::hasGet)
          .singleElement()
          .matches(response -> !response.getGet().hasKv());
    }
  }
}
