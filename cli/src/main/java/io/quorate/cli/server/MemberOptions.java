package io.quorate.cli.server;

import io.quorate.gateway.http.Protocols;
import io.quorate.proto.ServerMember;
import io.quorate.server.ClusterSettings;
import io.quorate.server.RestoreOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The addresses of a server and of its cluster, with etcd's names. Filled in by picocli. */
final class MemberOptions {
  private static final int MEMBERS_MAX = 7;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      defaultValue = "default",
      description =
          "Name of this server in --initial-cluster and in the member list. Default: ${DEFAULT-VALUE}; a server that joins is named after its peer address.")
  private String name = "";

  @Option(
      names = "--listen-client-urls",
      paramLabel = "URL,…",
      defaultValue = "http://localhost:2379",
      description =
          "Listen addresses for clients of etcd's API, the SDK and commands. https:// enables TLS. Default: ${DEFAULT-VALUE}.")
  private String listenClients = "";

  @Option(
      names = "--listen-client-http-urls",
      paramLabel = "URL,…",
      description =
          "Listen addresses for plain HTTP requests, such as JSON and /health. If set, --listen-client-urls serve only gRPC. Default: none.")
  private String listenHttp = "";

  @Option(
      names = "--enable-grpc-gateway",
      arity = "0..1",
      defaultValue = "true",
      fallbackValue = "true",
      paramLabel = "true|false",
      description = "Serve etcd's API as JSON over HTTP, too. Default: ${DEFAULT-VALUE}.")
  private boolean json;

  @Option(
      names = "--advertise-client-urls",
      paramLabel = "URL,…",
      description =
          "Address that clients and other servers use; of several, the first one that is not on loopback. Default: --listen-client-urls.")
  private String advertiseClients = "";

  @Option(
      names = "--listen-peer-urls",
      paramLabel = "URL,…",
      defaultValue = "http://localhost:2380",
      description =
          "Listen addresses for other servers. https:// enables mutual TLS. Default: ${DEFAULT-VALUE}.")
  private String listenPeers = "";

  @Option(
      names = "--initial-advertise-peer-urls",
      paramLabel = "URL,…",
      description =
          "Peer address that other servers use. Default: that of --name in --initial-cluster, else --listen-peer-urls.")
  private String advertisePeers = "";

  @Option(
      names = "--initial-cluster",
      paramLabel = "NAME=URL,…",
      description =
          "Peer addresses of the servers that create the cluster and run its placement drivers. A server that is not listed joins them as a store. Default: only this server.")
  private String initialCluster = "";

  @Option(
      names = "--initial-cluster-state",
      paramLabel = "STATE",
      defaultValue = "new",
      description =
          "new, or existing: never create a cluster. A server that is in --initial-cluster joins a running cluster only after 'etcdctl member add', and adds a placement driver. Default: ${DEFAULT-VALUE}.")
  private String state = "";

  @Option(
      names = "--initial-cluster-token",
      paramLabel = "TEXT",
      defaultValue = ClusterSettings.DEFAULT_TOKEN,
      description =
          "Only servers with the same token create a cluster together. A cluster refuses a new server that names another token. Default: ${DEFAULT-VALUE}.")
  private String token = "";

  @Option(
      names = "--join",
      paramLabel = "URL,…",
      description =
          "Never create a cluster, but join that of this peer address of a server, or address of a placement driver. Default: none.")
  private String join = "";

  @Option(
      names = "--add-placement-driver",
      description =
          "Ask for a vote among the placement drivers if this server has none. Servers receive them in pairs. Default: false.")
  private boolean addPlacement;

  @Option(
      names = "--rebuild",
      paramLabel = "NAME",
      description =
          "Use this only if the majority of the placement drivers is lost: those of --initial-cluster rebuild their data from the stores, as with 'pd run --rebuild'.")
  private String rebuild = "";

  @Option(
      names = "--restore",
      paramLabel = "NAME",
      description =
          "Declares that all servers' volumes were restored from snapshots, like 'quorate recover volumes --accept-data-loss'. NAME is any word not used for an earlier restore. Each NAME acts once, so the option may stay.")
  private String restore = "";

  @Option(
      names = "--restore-without",
      split = ",",
      paramLabel = "SERVER",
      description =
          "With --restore: names of the servers without a restored volume. They can never return with their data.")
  private List<String> lostServers = new ArrayList<>();

  RestoreOption restore() {
    if (restore.isEmpty() && !lostServers.isEmpty()) {
      throw new IllegalArgumentException("--restore-without needs --restore NAME");
    }
    return new RestoreOption(restore, lostServers);
  }

  List<ServerUrl> clientUrls() {
    return ServerUrl.parseListening("--listen-client-urls", listenClients);
  }

  List<ServerUrl> httpUrls() {
    return listenHttp.isEmpty()
        ? List.of()
        : ServerUrl.parseListening("--listen-client-http-urls", listenHttp);
  }

  Protocols clientProtocols() {
    return new Protocols(/* grpc= */ true, /* http= */ listenHttp.isEmpty(), json);
  }

  Protocols httpProtocols() {
    return new Protocols(/* grpc= */ false, /* http= */ true, json);
  }

  List<ServerUrl> peerUrls() {
    return ServerUrl.parseListening("--listen-peer-urls", listenPeers);
  }

  /**
   * etcd advertises a wildcard as it is. The SDK connects to this address, so it must name the
   * machine.
   */
  ServerUrl advertisedClient() {
    String option = "--advertise-client-urls";
    ServerUrl listening = ServerUrl.preferred(clientUrls());
    return advertiseClients.isEmpty()
        ? listening.requireReachable(option)
        : ServerUrl.preferred(ServerUrl.parseList(option, advertiseClients))
            .orOn(listening.orOn(advertisedPeer().address().host()).address().host());
  }

  /** A wildcard stands for the loopback address, which is all that a connection to it reaches. */
  ServerUrl advertisedPeer() {
    String option = "--initial-advertise-peer-urls";
    List<ServerUrl> own =
        advertisePeers.isEmpty() ? peerUrls() : ServerUrl.parseList(option, advertisePeers);
    Map<String, ServerUrl> members = members();
    ServerUrl listed = members.get(name);
    if (listed == null) {
      if (own.stream().anyMatch(members::containsValue)) {
        throw new IllegalArgumentException(
            "--initial-cluster has the address of this server under another name than '" + name
                + "': correct --name");
      }
      return members.isEmpty() && join.isEmpty()
          ? ServerUrl.preferred(own).orOn(ServerUrl.LOOPBACK)
          : ServerUrl.preferred(own).requireReachable(option);
    }
    if (!advertisePeers.isEmpty()
        && !own.contains(listed)
        && own.stream().noneMatch(url -> url.orOn(ServerUrl.LOOPBACK).resolvesLike(listed))) {
      throw new IllegalArgumentException("--initial-cluster has " + name + "=" + listed + ", but "
          + option + " is " + advertisePeers + ": use the same URL");
    }
    return listed;
  }

  /** Returns the name and the URLs of this server in etcd's member list. */
  ServerMember attributes() {
    return ServerMember.newBuilder()
        .setName(name)
        .addPeerUrls(advertisedPeer().toString())
        .addClientUrls(advertisedClient().toString())
        .build();
  }

  /**
   * Returns {@code --initial-cluster} ordered by name. As in etcd, a name may have several URLs.
   */
  private Map<String, ServerUrl> members() {
    String option = "--initial-cluster";
    Map<String, List<ServerUrl>> urls = new HashMap<>();
    for (String entry : initialCluster.isEmpty() ? new String[0] : initialCluster.split(",", 0)) {
      String[] parts = entry.split("=", 2);
      if (parts.length != 2) {
        throw new IllegalArgumentException(option + " contains '" + entry + "': use NAME=URL");
      }
      urls.computeIfAbsent(parts[0].strip(), member -> new ArrayList<>())
          .add(ServerUrl.parse(option, parts[1]));
    }
    Map<String, ServerUrl> members = new TreeMap<>();
    urls.forEach(
        (member, all) -> members.put(member, ServerUrl.preferred(all).orOn(ServerUrl.LOOPBACK)));
    if (Set.copyOf(members.values()).size() < members.size()) {
      throw new IllegalArgumentException(option + " has the same URL under two names");
    }
    if (members.size() > MEMBERS_MAX && (!state.equals("existing") || !rebuild.isEmpty())) {
      throw new IllegalArgumentException(option + " has more than " + MEMBERS_MAX
          + " servers: list three or five; the others join them as stores");
    }
    return members;
  }

  ClusterSettings cluster() {
    if (!state.equals("new") && !state.equals("existing")) {
      throw new IllegalArgumentException(
          "--initial-cluster-state must be new or existing, not '" + state + "'");
    }
    ServerUrl self = advertisedPeer();
    Collection<ServerUrl> listed =
        initialCluster.isEmpty() && join.isEmpty() ? List.of(self) : members().values();
    List<ServerUrl> contacts = join.isEmpty() ? List.of() : ServerUrl.parseList("--join", join);
    if (Stream.of(listed.stream(), peerUrls().stream(), contacts.stream().filter(ServerUrl::tls))
        .flatMap(urls -> urls)
        .anyMatch(url -> url.tls() != self.tls())) {
      throw new IllegalArgumentException(
          "the peer URLs mix http and https: use one scheme in --listen-peer-urls, --initial-advertise-peer-urls, --initial-cluster and --join");
    }
    Map<Long, String> initial = new TreeMap<>();
    listed.forEach(url -> initial.put(initial.size() + 1L, url.address().toString()));
    return new ClusterSettings(
        self.address().toString(),
        initial,
        token,
        contacts.stream().map(url -> url.address().toString()).toList(),
        state.equals("existing"),
        addPlacement,
        rebuild);
  }
}
