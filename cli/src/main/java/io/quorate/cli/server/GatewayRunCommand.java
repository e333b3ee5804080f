package io.quorate.cli.server;

import io.quorate.cli.text.Quantities;
import io.quorate.client.ClientConfig;
import io.quorate.client.migration.EtcdChannel;
import io.quorate.client.trace.ConfiguredTracer;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.ListenerTls;
import io.quorate.client.transport.TransportConfig;
import io.quorate.datamove.etcd.EtcdClient;
import io.quorate.memory.MemoryBudget;
import io.quorate.memory.MemoryBudget.Role;
import io.quorate.model.RequestLimits;
import io.quorate.store.GatewayNode;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quorate gateway run}: runs one gateway process until it is stopped. */
@Command(
    name = "run",
    sortOptions = false,
    description = {
      "Runs one gateway until SIGTERM or SIGINT. It serves etcd's gRPC API and JSON gateway on one port, like every store.",
      "A gateway stores no data: run any number, and replace a failed one by starting another."
    })
final class GatewayRunCommand implements Callable<Integer> {
  /** Above the highest request limit, so that the cluster decides about each request. */
  private static final int MESSAGE_BYTES = RequestLimits.HIGHEST.bytes() + (1 << 20);

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin
  private EtcdServerOptions etcd = new EtcdServerOptions();

  /** Used by the launcher, which sets the JVM's memory options. */
  @Option(
      names = "--memory",
      paramLabel = "SIZE",
      defaultValue = "${env:QUORATE_MEMORY:-0}",
      converter = Quantities.Size.class,
      description =
          "Memory of this process, such as 1GiB. Default: QUORATE_MEMORY, else an eighth of the machine's or container's memory.")
  private long memory;

  @Option(
      names = "--forward-to",
      paramLabel = "HOST:PORT,…",
      description = {
        "Forward all calls to the members of this etcd cluster, until 'quorate migrate --cut-over' opens this one.",
        "Clients notice a short pause. Default: do not forward."
      })
  private @Nullable String forwardTo;

  @Mixin
  private EtcdTlsOptions etcdTls = new EtcdTlsOptions();

  @Mixin
  private RequestMemoryOptions requestMemory = new RequestMemoryOptions();

  @Mixin
  private ServerOptions server = new ServerOptions();

  @Override
  public Integer call() {
    server.tls().apply();
    if (forwardTo != null && etcdTls.hasCertificate()) {
      requireClosedPort(forwardTo);
    }
    ProcessMemory.withoutDatabase(MemoryBudget.ofGateway(
        memory > 0 ? memory : Role.GATEWAY.defaultBytes(ProcessMemory.machineBytes())));
    TransportConfig plain = TransportConfig.defaults().withKeepAlive(server.keepAlive());
    GatewayNode.Setup setup = new GatewayNode.Setup(
        etcd.listen(),
        etcd.advertise(),
        server.tls().clients(),
        ClientConfig.of(etcd.placementDrivers())
            .withTracer(ConfiguredTracer.get())
            .withTransport(server.tls().outbound().map(plain::withTls).orElse(plain)),
        MESSAGE_BYTES,
        etcd.watchProgress(),
        server.key().key(),
        requestMemory.memory(),
        Optional.ofNullable(forwardTo)
            .map(members ->
                new GatewayNode.Forwarding(Endpoint.parseList(members), etcdTls.transport())),
        server.clientKeepAlive());
    return new ProcessLoop(spec.commandLine())
        .run(
            "gateway",
            () -> server.start(
                registry -> GatewayNode.start(setup, registry),
                gateway -> new CompletableFuture<>(),
                GatewayNode::health),
            gateway ->
                "gateway serves clients on " + gateway.node().address() + gateway.metricsText());
  }

  /** The gateway's certificate admits all its clients to etcd. */
  private void requireClosedPort(String members) {
    if (server.tls().clients().filter(ListenerTls::demanding).isPresent()) {
      return;
    }
    try (EtcdClient source = new EtcdClient(
        new EtcdChannel(Endpoint.parseList(members), etcdTls.transport()), Optional.empty())) {
      if (!source.isAuthEnabled()) {
        throw new IllegalArgumentException(
            "etcd requires no login, so --etcd-cert would open it to every client of this gateway: require certificates here too, with --cert-file, --key-file and --trusted-ca-file. If etcd needs no certificate, remove --etcd-cert and --etcd-key");
      }
    }
  }
}
