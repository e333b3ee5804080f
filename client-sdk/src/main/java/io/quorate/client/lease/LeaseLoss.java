package io.quorate.client.lease;

import io.quorate.api.Api;

/** Reason why a lease is no longer kept alive. */
@Api
public enum LeaseLoss {
  /** The lease expired or was revoked. Its keys are deleted or will be soon. */
  GONE,
  /** No keep-alive was acknowledged during the time to live. The lease may have expired. */
  UNPROVEN,
  /** The session or the client was closed. */
  CLOSED
}
