package io.quorate.store;

import io.quorate.client.ClientConfig;
import io.quorate.client.Credentials;
import io.quorate.client.placement.PlacementClientConfig;
import io.quorate.client.placement.SystemTokens;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.IoThreads;
import io.quorate.client.transport.TlsConfig;
import io.quorate.client.transport.TransportConfig;
import io.quorate.memory.MemoryBudget;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.RequestMemory.Part;
import io.quorate.model.RequestLimits;
import io.quorate.raft.host.RaftConfig;
import io.quorate.region.engine.StoreEngineConfig;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Derives the configurations of a store's components from that of the store. Stateless. */
final class PartConfigs {
  private static final Logger LOG = LoggerFactory.getLogger(PartConfigs.class);

  private PartConfigs() {}

  /**
   * Returns the maximum size of a peer message. It does not depend on the store's identity, which
   * is not known yet when the port is bound, nor on its limits: the log may have entries that were
   * accepted under higher ones.
   */
  static int peerMessageBytes() {
    return RaftConfig.defaults(1, 1, 1)
        .withMaxEntryBytes(entryBytes(RequestLimits.HIGHEST.bytes()))
        .maxMessageBytes();
  }

  /** Returns the limit of a log entry. A command can be larger than its request. */
  private static int entryBytes(int requestBytes) {
    return 2 * Math.max(requestBytes, RequestLimits.DEFAULT.bytes()) + (5 << 20);
  }

  /**
   * Returns the limits that take effect. A higher value does not prevent the start, since etcd
   * accepts any.
   */
  private static RequestLimits requestLimits(
      StoreLimits configured, int txnOperations, RequestMemory memory) {
    RequestLimits limits = new RequestLimits(
            configured.effectiveRequestBytes(memory), txnOperations)
        .min(RequestLimits.HIGHEST);
    if (limits.bytes() < configured.requestBytes()) {
      LOG.warn(
          "--max-request-bytes is reduced to {}: {}",
          limits.bytes(),
          limits.bytes() == RequestLimits.HIGHEST.bytes()
              ? "no more is supported"
              : "a request may take an eighth of the request memory; raise --memory or --request-memory");
    }
    if (limits.txnOperations() < txnOperations) {
      LOG.warn("--max-txn-ops is reduced to {}: no more is supported", limits.txnOperations());
    }
    return limits;
  }

  static TransportConfig transport(StoreConfig config, Optional<TlsConfig> tls) {
    TransportConfig plain = TransportConfig.defaults().withKeepAlive(config.keepAlive());
    return tls.map(plain::withTls).orElse(plain);
  }

  static PlacementClientConfig placement(StoreConfig config, StoreIdentity known) {
    return PlacementClientConfig.defaults(config.pd(), known.incarnation())
        .withTimeouts(config.oracleTimeout(), config.oracleTimeout().dividedBy(3))
        .withTracer(config.requestLog().tracer());
  }

  static ChannelFactory peerChannels(StoreConfig config, IoThreads threads) {
    ChannelFactory channels = ChannelFactory.ofPeer(
            transport(config, config.security().outbound()).withShared(threads), "store-cluster")
        .withRelays();
    channels
        .paths()
        .ifPresent(paths -> paths.exclude(
            config.addresses().announcedPeer(config.addresses().peer().port()).toString()));
    config.key().ifPresent(key -> channels.authenticate(new SystemTokens(key)));
    return channels;
  }

  static ClientConfig ownClient(
      StoreConfig config, List<Endpoint> pd, StoreIdentity identity, TransportConfig transport) {
    ClientConfig plain = ClientConfig.of(pd)
        .withClusterId(identity.clusterId())
        .withNearStore(identity.store().value())
        .withTracer(config.requestLog().tracer())
        .withTransport(transport);
    return config
        .key()
        .map(key -> plain.withCredentials(Credentials.system(key)))
        .orElse(plain);
  }

  static StoreEngineConfig engine(
      StoreConfig config, StoreEngineConfig defaults, RequestMemory memory) {
    return new StoreEngineConfig(
        defaults
            .region()
            .withRequestLimits(
                requestLimits(config.limits(), defaults.region().maxTxnOperations(), memory)),
        defaults.regionThreads(),
        defaults.readerThreads(),
        defaults.maxQueuedReads(),
        defaults.store().withCacheBytes(config.cacheBytes()).withDatabase(config.database()),
        defaults.tick(),
        config.moves(),
        defaults.gcLimits(),
        defaults.merges(),
        defaults.leases().withGrace(config.raft().electionTimeout()),
        defaults.watch().within(memory.pool(Part.WATCHES).limit() / 2),
        defaults.resolveEvery());
  }

  static RaftConfig raft(StoreConfig config, StoreIdentity identity, RequestMemory memory) {
    RaftConfig defaults =
        RaftConfig.defaults(identity.clusterId(), identity.store().value(), identity.incarnation());
    return defaults
        .withTransport(defaults.transport().withSilence(config.raft().silence()))
        .withMaxEntryBytes(entryBytes(config.limits().effectiveRequestBytes(memory)))
        .withMemory(MemoryBudget.raftBytes(memory.bytes()))
        .withTimeouts(
            config.raft().electionTimeout(),
            config.raft().electionTimeout().dividedBy(2),
            config.raft().heartbeat());
  }
}
