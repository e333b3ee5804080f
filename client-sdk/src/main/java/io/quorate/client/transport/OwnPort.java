package io.quorate.client.transport;

import io.grpc.ManagedChannelBuilder;
import io.quorate.api.Internal;
import java.util.function.Supplier;

/**
 * @deprecated use {@link InProcessEndpoint}
 * @hidden
 */
@Internal
@Deprecated
public record OwnPort(Endpoint endpoint, Supplier<ManagedChannelBuilder<?>> channels) {}
