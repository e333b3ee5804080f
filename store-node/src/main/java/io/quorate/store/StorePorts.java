package io.quorate.store;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.client.transport.IoThreads;
import io.quorate.client.transport.ListenerTls;
import io.quorate.gateway.http.LateHttp;
import io.quorate.store.listen.AuthInterceptors;
import io.quorate.store.listen.ListenerHost;
import io.quorate.store.listen.NetworkBytes;
import java.util.Deque;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * The two ports of a store, with their event loops. Closed by their creator, after the store.
 *
 * @param clientLoops also run the store's own client
 * @param peerLoops separate, so that client load does not delay Raft heartbeats and elections
 */
record StorePorts(
    IoThreads clientLoops,
    IoThreads peerLoops,
    LateHttp http,
    ListenerHost clients,
    ListenerHost peers) {
  /** Binds the ports of a store that is a process of its own, and pushes what must be closed. */
  static StorePorts bind(StoreConfig config, MeterRegistry metrics, Deque<AutoCloseable> opened) {
    return bind(
        opened,
        (loops, http) -> ListenerHost.bindClients(
            loops::serve,
            config.addresses().client(),
            config.security().clients(),
            http,
            ofClients("--listen", config, metrics)),
        (loops, clientLoops) -> ListenerHost.bind(
            loops,
            config.addresses().peer(),
            ListenerTls.credentials(config.security().peers()),
            ofPeers("--peer-listen", config, metrics)));
  }

  static StorePorts bind(
      Deque<AutoCloseable> opened,
      BiFunction<IoThreads, LateHttp, ListenerHost> bindClients,
      BiFunction<IoThreads, IoThreads, ListenerHost> bindPeers) {
    LateHttp http = new LateHttp();
    IoThreads clientLoops = IoThreads.ofPorts("store-clients");
    opened.push(clientLoops);
    ListenerHost clients = bindClients.apply(clientLoops, http);
    opened.push(clients);
    // Few loops collect larger batches of Raft messages.
    IoThreads peerLoops =
        new IoThreads(Math.max(1, Runtime.getRuntime().availableProcessors() / 4), "store-cluster");
    opened.push(peerLoops);
    ListenerHost peers = bindPeers.apply(peerLoops, clientLoops);
    opened.push(peers);
    return new StorePorts(clientLoops, peerLoops, http, clients, peers);
  }

  static ListenerHost.Settings ofClients(String option, StoreConfig config, MeterRegistry metrics) {
    return new ListenerHost.Settings(
        option,
        config.limits().messageBytes(),
        config.addresses().clientKeepAlive(),
        new NetworkBytes(metrics, "clients"),
        AuthInterceptors.ofClients(
            config.key(), config.security().clients(), config.requestLog().tracer()));
  }

  static ListenerHost.Settings ofPeers(String option, StoreConfig config, MeterRegistry metrics) {
    return new ListenerHost.Settings(
        option,
        PartConfigs.peerMessageBytes(),
        Optional.of(config.keepAlive()),
        new NetworkBytes(metrics, "peers"),
        AuthInterceptors.ofPeers(config.key()));
  }
}
