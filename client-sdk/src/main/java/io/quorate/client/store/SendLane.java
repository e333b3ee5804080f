package io.quorate.client.store;

/**
 * Groups of requests that {@link SendPolicy} treats separately, since their round trips differ
 * severalfold.
 */
enum SendLane {
  GET,
  PUT,
  /** Never delayed. */
  OTHER;

  static SendLane of(StoreCall call) {
    if (call.isGet()) {
      return GET;
    }
    return call.isPut() ? PUT : OTHER;
  }
}
