package io.quorate.client.kv;

import io.quorate.client.call.OpKind;
import io.quorate.client.call.RegionOperation;
import io.quorate.model.Bytes;
import io.quorate.proto.GetRequest;
import io.quorate.proto.KeyTimeToLiveResponse;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import java.time.Duration;
import java.util.Optional;

/** Requests the remaining time of a key from the leader of its region. */
record TimeToLiveQuery(Bytes key) implements RegionOperation<Optional<Duration>> {
  @Override
  public OpKind kind() {
    return OpKind.GET;
  }

  @Override
  public int sizeBytes() {
    return key.length();
  }

  @Override
  public void fill(Request.Builder request) {
    request.setKeyTimeToLive(GetRequest.newBuilder().setKey(key.toByteString()));
  }

  @Override
  public Response.BodyCase responseType() {
    return Response.BodyCase.KEY_TIME_TO_LIVE;
  }

  @Override
  public Optional<Duration> result(Response response) {
    KeyTimeToLiveResponse time = response.getKeyTimeToLive();
    return time.hasRemainingMs()
        ? Optional.of(Duration.ofMillis(time.getRemainingMs()))
        : Optional.empty();
  }
}
