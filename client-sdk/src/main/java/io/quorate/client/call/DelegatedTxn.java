package io.quorate.client.call;

import io.quorate.client.TxnResult;
import io.quorate.model.Bytes;
import io.quorate.model.RequestKind;
import io.quorate.proto.Request;
import io.quorate.proto.Response;

/**
 * A transaction over several regions that a store coordinates. A coordinator reads the keys that it
 * deletes, and those whose value, lease or deadline it keeps. So a client delegates the transaction
 * if its user may only write them. Immutable.
 */
public record DelegatedTxn(RegionOperation.Commit txn) implements RegionOperation<TxnResult> {
  @Override
  public RequestKind kind() {
    return RequestKind.TXN;
  }

  @Override
  public Bytes key() {
    return txn.key();
  }

  @Override
  public boolean writes() {
    return true;
  }

  /** Another store would start another transaction. */
  @Override
  public boolean hasIdempotencyKey() {
    return false;
  }

  @Override
  public int sizeBytes() {
    return txn.sizeBytes();
  }

  @Override
  public void fill(Request.Builder request) {
    txn.fill(request.setDelegated(true));
  }

  @Override
  public Response.BodyCase responseType() {
    return txn.responseType();
  }

  @Override
  public TxnResult result(Response response) {
    return txn.result(response);
  }
}
