package io.quorate.placement.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.UpdateRegions;
import io.quorate.testing.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Regions split, merge and change members, and their leaders' heartbeats reach PD late, twice and
 * in any order. At every moment, the map and the log must have at most one region for each key.
 * After the last heartbeats, both cover the whole keyspace.
 */
class RegionMapProperties {
  private static final int STEPS = 60;

  private final List<RegionDescriptor> live = new ArrayList<>();
  private final List<RegionDescriptor> reported = new ArrayList<>();
  private long lastId = 10;

  @Seeds(300)
  void everyMapTilesAndTheLastOneIsTheTruth(long seed) {
    Random random = new Random(seed);
    live.clear();
    reported.clear();
    RegionDescriptor whole = new RegionDescriptor(
        new RegionId(1), KeyRange.ALL, RegionEpoch.FIRST, List.of(Peer.voter(1, 1)));
    live.add(whole);
    HeartbeatTracker heartbeatTracker = new HeartbeatTracker(ClusterImage.EMPTY, 0, Long.MAX_VALUE);
    ClusterImage image = receive(heartbeatTracker, ClusterImage.EMPTY, whole);
    for (int step = 0; step < STEPS; step++) {
      change(random);
      Collections.shuffle(reported, random);
      for (RegionDescriptor late : reported.subList(0, Math.min(3, reported.size()))) {
        image = receive(heartbeatTracker, image, late);
      }
    }
    List<RegionDescriptor> last = new ArrayList<>(live);
    Collections.shuffle(last, random);
    for (RegionDescriptor region : last) {
      image = receive(heartbeatTracker, image, region);
    }
    assertThat(descriptors(heartbeatTracker)).containsExactlyElementsOf(live);
    assertThat(image.regions().values()).containsExactlyInAnyOrderElementsOf(live);
    HeartbeatTracker successor = new HeartbeatTracker(image, 0, Long.MAX_VALUE);
    assertThat(descriptors(successor)).containsExactlyElementsOf(live);
  }

  private static ClusterImage receive(
      HeartbeatTracker heartbeatTracker, ClusterImage image, RegionDescriptor region) {
    HeartbeatTracker.Verdict verdict = heartbeatTracker.onRegionReport(
        new RegionInfo(region, Optional.of(region.peers().get(0)), 1, 0, 0), List.of(), 0);
    assertTiles(descriptors(heartbeatTracker));
    ClusterImage after = image;
    if (verdict instanceof HeartbeatTracker.Verdict.Accepted accepted) {
      List<RegionDescriptor> changes =
          new ArrayList<>(accepted.others().stream().map(RegionInfo::descriptor).toList());
      changes.add(region);
      after = image.with(new UpdateRegions(changes)).image();
    }
    assertTiles(after.regions().values().stream()
        .sorted((one, other) -> one.range().start().compareTo(other.range().start()))
        .toList());
    return after;
  }

  private static List<RegionDescriptor> descriptors(HeartbeatTracker heartbeatTracker) {
    return heartbeatTracker.regions().stream().map(RegionInfo::descriptor).toList();
  }

  /** After the first heartbeat, every key must always belong to a region. */
  private static void assertTiles(List<RegionDescriptor> sorted) {
    Bytes at = Bytes.EMPTY;
    for (RegionDescriptor region : sorted) {
      assertThat(region.range().start()).as("%s", sorted).isEqualTo(at);
      at = region.range().end();
    }
    assertThat(at).as("%s", sorted).isEqualTo(Bytes.EMPTY);
  }

  private void change(Random random) {
    int at = random.nextInt(live.size());
    RegionDescriptor region = live.get(at);
    switch (random.nextInt(3)) {
      case 0 -> split(random, at, region);
      case 1 -> {
        if (at + 1 < live.size()) {
          merge(at, region, live.get(at + 1));
        }
      }
      default ->
        replace(
            at,
            new RegionDescriptor(
                region.id(),
                region.range(),
                new RegionEpoch(region.epoch().version(), region.epoch().membership() + 1),
                List.of(Peer.voter(1 + random.nextInt(5), ++lastId))));
    }
  }

  private void split(Random random, int at, RegionDescriptor region) {
    Bytes start = region.range().start();
    Bytes key = start.isEmpty()
        ? Bytes.utf8(String.valueOf((char) ('b' + random.nextInt(20))))
        : Bytes.utf8(start.toUtf8() + (char) ('b' + random.nextInt(20)));
    if (!region.range().contains(key) || key.equals(start)) {
      return;
    }
    RegionEpoch epoch =
        new RegionEpoch(region.epoch().version() + 1, region.epoch().membership());
    RegionDescriptor child = new RegionDescriptor(
        new RegionId(++lastId), KeyRange.of(key, region.range().end()), epoch, region.peers());
    replace(at, new RegionDescriptor(region.id(), KeyRange.of(start, key), epoch, region.peers()));
    live.add(at + 1, child);
    reported.add(child);
  }

  private void merge(int at, RegionDescriptor left, RegionDescriptor right) {
    long version = Math.max(left.epoch().version(), right.epoch().version()) + 1;
    live.remove(at + 1);
    replace(
        at,
        new RegionDescriptor(
            left.id(),
            KeyRange.of(left.range().start(), right.range().end()),
            new RegionEpoch(version, left.epoch().membership()),
            left.peers()));
  }

  private void replace(int at, RegionDescriptor now) {
    live.set(at, now);
    reported.add(now);
  }
}
