package io.quorate.client;

import io.quorate.api.Api;

/**
 * The kinds of {@link Operation}. Later releases may add kinds, so a switch over them needs a
 * default.
 */
@Api
public enum OperationKind {
  /** {@link Operation.Get} */
  GET,
  /** {@link Operation.GetAll} */
  GET_ALL,
  /** {@link Operation.TimeToLive} */
  TIME_TO_LIVE,
  /** {@link TxnOp.Range} */
  RANGE,
  /** {@link Operation.Page} */
  PAGE,
  /** {@link Operation.Revision} */
  REVISION,
  /** {@link TxnOp.Put} */
  PUT,
  /** {@link Operation.PutAll} */
  PUT_ALL,
  /** {@link TxnOp.Update} */
  UPDATE,
  /** {@link Operation.TimedUpdate} */
  TIMED_UPDATE,
  /** {@link TxnOp.Append} */
  APPEND,
  /** {@link TxnOp.Delete} */
  DELETE,
  /** {@link TxnOp.Nested} */
  TXN,
  /** {@link Operation.Transact} */
  TRANSACT
}
