package io.quorate.client.transport;

import io.grpc.ManagedChannelBuilder;
import io.quorate.api.Internal;
import java.util.function.Supplier;

/**
 * A port that this process itself serves. Requests to it use no socket and are not serialized.
 *
 * @param endpoint address for other processes
 * @param channels creates builders of in-process channels
 *
 * @hidden
 */
@Internal
public record InProcessEndpoint(Endpoint endpoint, Supplier<ManagedChannelBuilder<?>> channels) {}
