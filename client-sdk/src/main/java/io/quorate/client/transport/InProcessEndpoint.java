package io.quorate.client.transport;

import io.grpc.ManagedChannelBuilder;
import io.quorate.api.Internal;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A port that this process itself serves. Requests to it use no socket and are not serialized.
 *
 * @param endpoint address for other processes
 * @param channels creates builders of in-process channels
 * @param clientPorts present in a server, whose channels go to the peer ports of other processes:
 *     the transport for the stores that serve the SDK only on their client ports
 * @param replicas the followers of this process
 * @hidden
 */
@Internal
public record InProcessEndpoint(
    Endpoint endpoint,
    Supplier<ManagedChannelBuilder<?>> channels,
    Optional<TransportConfig> clientPorts,
    LocalReplicas replicas) {}
