package io.quorate.model;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.quorate.api.Internal;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets gRPC connect to every name that the system resolves. Its own resolver refuses those that are
 * no host of a URI, such as the names with an underscore that Docker Compose makes. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class HostNames {
  private static final String SCHEME = "quorate-host";

  static {
    NameResolverRegistry.getDefaultRegistry().register(new Provider());
  }

  private HostNames() {}

  /** Returns the target of a channel to {@code host:port}. */
  public static String target(String hostPort) {
    HostPort address = HostPort.parse(hostPort);
    try {
      return new URI(null, null, address.host(), address.port(), null, null, null).getAuthority();
    } catch (URISyntaxException notInUris) {
      return SCHEME + ":///" + URLEncoder.encode(address.toString(), StandardCharsets.UTF_8);
    }
  }

  private static final class Provider extends NameResolverProvider {
    @Override
    protected boolean isAvailable() {
      return true;
    }

    /** The lowest, so that this scheme is never the default. */
    @Override
    protected int priority() {
      return 0;
    }

    @Override
    public String getDefaultScheme() {
      return SCHEME;
    }

    @Override
    public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
      return SCHEME.equals(target.getScheme())
          ? new Resolver(
              HostPort.parse(target.getPath().substring(1)),
              Objects.requireNonNull(args.getOffloadExecutor()))
          : null;
    }
  }

  /** gRPC refreshes it after each failure and each lost connection. */
  private static final class Resolver extends NameResolver {
    private final HostPort address;
    private final Executor blocking;
    private final AtomicBoolean resolving = new AtomicBoolean();
    private @Nullable Listener2 listener;

    Resolver(HostPort address, Executor blocking) {
      this.address = address;
      this.blocking = blocking;
    }

    /** Without the port, which gRPC would take for a part of the name that TLS verifies. */
    @Override
    public String getServiceAuthority() {
      return address.host();
    }

    @Override
    public void start(Listener2 first) {
      listener = first;
      refresh();
    }

    @Override
    public void refresh() {
      Listener2 to = listener;
      if (to != null && resolving.compareAndSet(false, true)) {
        blocking.execute(() -> resolve(to));
      }
    }

    @SuppressWarnings(
        "deprecation") // The replacement does not exist in all supported versions of gRPC.
    private void resolve(Listener2 to) {
      try {
        to.onResult(ResolutionResult.newBuilder().setAddresses(lookUp()).build());
      } catch (UnknownHostException e) {
        to.onError(Status.UNAVAILABLE
            .withDescription("Unable to resolve host " + address.host())
            .withCause(e));
      }
    }

    private List<EquivalentAddressGroup> lookUp() throws UnknownHostException {
      try {
        return Stream.of(InetAddress.getAllByName(address.host()))
            .map(found -> new EquivalentAddressGroup(new InetSocketAddress(found, address.port())))
            .toList();
      } finally {
        resolving.set(false);
      }
    }

    @Override
    public void shutdown() {
      listener = null;
    }
  }
}
