package io.quorate.datamove.model;

import io.quorate.datamove.model.Request.Response;
import java.time.Duration;

/** One way to send requests to a cluster. Blocks. */
interface Driver {
  boolean supports(Request request);

  /** Returns the response, or throws if there is none, see {@link #isCertain}. */
  Response send(Request request, Duration timeout);

  /** Returns whether a request with this failure was certainly not applied. */
  boolean isCertain(RuntimeException failure);
}
