package io.quorate.client.call;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RequestKind;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A region operation that is assembled from its parts.
 *
 * @param kind of the request
 * @param key key that selects the region
 * @param span range of all keys involved; null if {@code key} is the only one
 * @param writes whether the operation is not idempotent
 * @param respectsLocks whether to wait for locks of other transactions; otherwise the operation
 *     fails on them
 * @param sizeBytes estimated size of the request
 * @param body sets the body of the request
 * @param responseType expected type of the response body
 * @param reading extracts the result from the response
 */
public record ComposedOperation<T>(
    RequestKind kind,
    Bytes key,
    @Nullable KeyRange span,
    boolean writes,
    boolean respectsLocks,
    int sizeBytes,
    Consumer<Request.Builder> body,
    Response.BodyCase responseType,
    Function<Response, T> reading)
    implements RegionOperation<T> {
  @Override
  public void fill(Request.Builder request) {
    body.accept(request);
  }

  /**
   * Only a transaction that is written in one step needs an idempotency key. The other operations
   * are idempotent by their own rules.
   */
  @Override
  public boolean hasIdempotencyKey() {
    return writes && responseType == Response.BodyCase.PREWRITE;
  }

  @Override
  public T result(Response response) {
    return reading.apply(response);
  }
}
