package io.quorate.cli.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.ClientConfig;
import io.quorate.client.QuorateClient;
import io.quorate.client.placement.Located;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.PeerRole;
import io.quorate.model.RangeSet;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.proto.ChangeServerRequest;
import io.quorate.proto.ChangeServerResponse;
import io.quorate.proto.ServerMember;
import io.quorate.raft.GroupId;
import io.quorate.raft.storage.DatabaseReader;
import io.quorate.region.storage.RegionReader;
import io.quorate.server.ServerDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/**
 * Grows a cluster from one server under writes, splits, merges and moves, and takes crash images of
 * its servers. Server n has store n; the fourth one has no PD.
 */
final class ImagedHistory {
  static final int PLACEMENT_MAX = 3;
  static final String ROLE = "auditor";

  /**
   * @param moment grows with time
   * @param members the servers of the cluster then
   * @param applied the keys that the server had applied, with their revisions
   */
  record Image(int server, int moment, Set<Integer> members, Path files, Map<Bytes, Long> applied) {
    @Override
    public String toString() {
      return "m" + server + " at moment " + moment + " of " + members;
    }
  }

  private final ImagedServers servers;
  private final Random random;
  private final Map<Integer, String> options = new TreeMap<>();
  private final Map<Bytes, Long> written = new TreeMap<>();
  private final List<Image> images = new ArrayList<>();
  private final List<String> steps = new ArrayList<>();
  private int moment;

  ImagedHistory(ImagedServers servers, Random random) {
    this.servers = servers;
    this.random = random;
  }

  List<Image> images() {
    return images;
  }

  String options(int server) {
    return Objects.requireNonNull(options.get(server));
  }

  void run(int serverCount, int changes) {
    start(1, servers.initialCluster(Set.of(1)));
    servers.awaitReady();
    try (QuorateClient client = open()) {
      servers.must("role add " + ROLE);
      write(client);
      if (random.nextBoolean()) {
        split();
      }
      for (int server = 2; server <= serverCount; server++) {
        write(client);
        add(client, server);
      }
      takeImages(servers.running());
      for (int i = 0; i < changes; i++) {
        if (i == 0 && serverCount > PLACEMENT_MAX) {
          move(client);
        } else {
          change(client);
        }
        write(client);
        takeImages(servers.running());
      }
    }
  }

  /**
   * Takes one image of each server without a write between them. Each outdates the earlier ones.
   */
  List<Image> takeIdleImages() {
    int first = images.size();
    List<Integer> order = new ArrayList<>(servers.running());
    Collections.shuffle(order, random);
    takeImages(Set.copyOf(order.subList(0, order.size() - 1)));
    // A start raises the generation of a directory at once, as some seconds of running do.
    for (int server : order) {
      servers.stop(server);
      servers.start(server, options(server));
      servers.awaitReady();
    }
    takeImages(Set.of(order.get(order.size() - 1)));
    return List.copyOf(images.subList(first, images.size()));
  }

  QuorateClient open() {
    return QuorateClient.open(ClientConfig.of(servers.addresses())
        .withTimeouts(ImagedServers.TIMEOUT, Duration.ofSeconds(5)));
  }

  private void start(int server, String line) {
    options.put(server, line);
    servers.start(server, line);
  }

  private void add(QuorateClient client, int server) {
    steps.add("add m" + server);
    if (server > PLACEMENT_MAX) {
      start(server, "--join=" + servers.peerUrl(1));
    } else {
      ChangeServerResponse added = client
          .placement()
          .group()
          .servers()
          .change(ChangeServerRequest.newBuilder()
              .setAdd(ServerMember.newBuilder()
                  .setMemberId(100L + server)
                  .addPeerUrls(servers.peerUrl(server))))
          .join();
      assertThat(added.getDone()).as("%s", added).isTrue();
      Set<Integer> members = servers.running();
      members.add(server);
      start(server, "--initial-cluster-state=existing " + servers.initialCluster(members));
    }
    servers.awaitReady();
  }

  private void write(QuorateClient client) {
    for (int i = 0; i < 12; i++) {
      Bytes key = Bytes.utf8(key() + "/" + written.size());
      written.put(key, client.blocking().put(key, key).revision());
    }
  }

  private String key() {
    return "k" + random.nextInt(100, 1_000);
  }

  private void split() {
    attempt("region split " + key() + " " + key() + "s");
  }

  /** Repeats the command until a replica has moved, so that no such history lacks a move. */
  private void move(QuorateClient client) {
    ImagedServers.eventually().alias("a replica moves").until(() -> {
      List<RegionDescriptor> regions = regions(client);
      RegionDescriptor region = regions.get(random.nextInt(regions.size()));
      return !withoutReplica(region).isEmpty() && attemptMove(region);
    });
  }

  private Set<Integer> withoutReplica(RegionDescriptor region) {
    Set<Integer> free = servers.running();
    free.removeIf(server -> region.peerOn(new StoreId(server)).isPresent());
    return free;
  }

  private boolean attemptMove(RegionDescriptor region) {
    return attempt("region move-peer " + region.id().value() + " "
        + region.peers().get(random.nextInt(region.peers().size())).store().value() + " "
        + withoutReplica(region).iterator().next());
  }

  private void change(QuorateClient client) {
    List<RegionDescriptor> regions = regions(client);
    int index = random.nextInt(regions.size());
    RegionDescriptor region = regions.get(index);
    if (!withoutReplica(region).isEmpty() && random.nextBoolean()) {
      attemptMove(region);
    } else if (index > 0 && random.nextBoolean()) {
      attempt("region merge " + region.id().value());
    } else {
      split();
    }
  }

  /** Returns whether the change is done. PD may refuse it while it balances the same region. */
  private boolean attempt(String line) {
    int exitCode = servers.quorate(line + " --wait --wait-timeout 30s").exitCode();
    steps.add(line + " -> " + exitCode);
    return exitCode == 0;
  }

  private static List<RegionDescriptor> regions(QuorateClient client) {
    return client.placement().listRegions().join().stream().map(Located::region).toList();
  }

  private void takeImages(Set<Integer> which) {
    steps.add("moment " + ++moment);
    // A check succeeds when each member has applied all before it.
    servers.must("region check --wait");
    List<RegionDescriptor> regions;
    try (QuorateClient client = open()) {
      regions = regions(client);
    }
    for (int server : which) {
      Path files = servers.image(server);
      RangeSet voting = RangeSet.of(regions.stream()
          .filter(region -> region
              .peerOn(new StoreId(server))
              .filter(peer -> peer.role() == PeerRole.VOTER)
              .isPresent())
          .map(RegionDescriptor::range)
          .toList());
      images.add(new Image(server, moment, servers.running(), files, appliedBy(files, voting)));
    }
  }

  /**
   * PD may move replicas at any time, so only the image knows its ranges. A voter must have all
   * writes. A replica that has moved away stays until the next flush, with the writes of its log.
   */
  private Map<Bytes, Long> appliedBy(Path image, RangeSet voting) {
    Map<Bytes, Long> applied = new TreeMap<>();
    try (DatabaseReader database = DatabaseReader.open(ServerDirectory.store(image))) {
      RegionReader reader = RegionReader.of(database).orElseThrow();
      for (GroupId group : database.groups()) {
        reader.previewReplay(new RegionId(group.value())).ifPresent(replica -> {
          KeyRange held = replica.region().range();
          database.readLog(group, replica.applied(), replica::add);
          written.forEach((key, revision) -> {
            if (held.contains(key)
                && (voting.covers(KeyRange.single(key)) || revision <= replica.revision())) {
              applied.put(key, revision);
            }
          });
        });
      }
    }
    return applied;
  }

  @Override
  public String toString() {
    return String.join("; ", steps);
  }
}
