package io.quorate.client.store;

/**
 * Kinds of requests that {@link SendPolicy} treats separately, since their round trips differ
 * severalfold.
 */
enum RequestKind {
  GET,
  PUT,
  /** Never delayed. */
  OTHER;

  static RequestKind of(StoreCall call) {
    if (call.isGet()) {
      return GET;
    }
    return call.isPut() ? PUT : OTHER;
  }
}
