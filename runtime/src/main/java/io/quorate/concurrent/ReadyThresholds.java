package io.quorate.concurrent;

import io.grpc.ServerCall;
import java.util.Arrays;

/**
 * Tells whether gRPC lets a call choose when it is ready. An embedded cluster runs with the gRPC of
 * its application.
 */
public final class ReadyThresholds {
  /** True from gRPC 1.63 on. */
  public static final boolean SUPPORTED = Arrays.stream(ServerCall.class.getMethods())
      .anyMatch(method -> method.getName().equals("setOnReadyThreshold"));

  private ReadyThresholds() {}
}
