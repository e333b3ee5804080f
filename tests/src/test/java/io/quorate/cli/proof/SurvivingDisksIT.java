package io.quorate.cli.proof;

import static io.quorate.cli.proof.ImagedServers.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.cli.proof.ImagedHistory.Image;
import io.quorate.cli.proof.ImagedServers.Ended;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RangeSet;
import io.quorate.testing.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Draws which crash images of a cluster survive, and follows docs/recovery.md. Afterwards each
 * range serves or is named as lost, the writes of the images are readable, and new revisions are
 * above theirs. An image with keys of a lost range must yield them in a recovery of its own.
 *
 * <p>{@code -Dseeds=N} runs more histories, and {@code -Dquorate.disasters=N} more draws for each.
 * Even seeds have four servers, so that replicas move and ranges get lost.
 */
class SurvivingDisksIT {
  private static final int DISASTERS = Integer.getInteger("quorate.disasters", 3);

  @TempDir
  Path directory;

  @Seeds(2)
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void theManualGetsTheDataBack(long seed) {
    Random random = new Random(new SplittableRandom(seed).nextLong());
    try (ImagedServers servers = new ImagedServers(directory)) {
      ImagedHistory history = new ImagedHistory(servers, random);
      history.run(seed % 2 == 0 ? 4 : 3, seed % 2 == 0 ? 4 : 2);
      List<Image> idle = history.takeIdleImages();
      List<Executable> disasters = new ArrayList<>();
      for (int round = 0; round < DISASTERS; round++) {
        // The first rounds have one survivor, all without writes between them, and all.
        int count = switch (round) {
          case 0 -> 1;
          case 1, 2 -> idle.size();
          default -> 1 + random.nextInt(idle.size());
        };
        List<Image> survivors = round == 1 ? idle : draw(history.images(), count, random);
        boolean unattended = round == 1;
        disasters.add(() -> {
          servers.stopAll();
          System.out.println("seed " + seed + ": " + survivors + " after " + history);
          new Disaster(servers, history, survivors).recoverAndCheck(unattended);
        });
      }
      assertAll(disasters);
    }
  }

  /** Returns images of different servers. */
  private static List<Image> draw(List<Image> images, int count, Random random) {
    List<Image> shuffled = new ArrayList<>(images);
    Collections.shuffle(shuffled, random);
    if (count == 1 && random.nextInt(2) == 0) {
      // The founder has applied the most changes of members since its last flush.
      return List.of(images.get(0));
    }
    Set<Integer> taken = new TreeSet<>();
    return shuffled.stream()
        .filter(image -> taken.add(image.server()))
        .limit(count)
        .toList();
  }

  private record Disaster(ImagedServers servers, ImagedHistory history, List<Image> survivors) {
    void recoverAndCheck(boolean idle) {
      Image newest = Collections.max(survivors, Comparator.comparingInt(Image::moment));
      Set<Integer> left = new TreeSet<>(survivors.stream().map(Image::server).toList());
      Set<Integer> lost = new TreeSet<>(newest.members());
      lost.removeAll(left);
      boolean rebuild =
          left.stream().filter(server -> server <= ImagedHistory.PLACEMENT_MAX).count()
              <= ImagedHistory.PLACEMENT_MAX / 2;
      survivors.forEach(image -> servers.restore(image.server(), image.files()));
      for (int server : left) {
        if (!idle && left.size() > 1) {
          declareRestored(server, lost);
        }
        servers.start(
            server,
            rebuild ? "--rebuild=again " + servers.initialCluster(left) : history.options(server));
      }
      servers.awaitStarted();
      String lostStores = " --lost-stores " + list("", lost);
      if (rebuild) {
        servers.must("recover pd --finish --with-holes --without-authentication" + lostStores);
      } else {
        servers.must("role get " + ImagedHistory.ROLE);
      }
      RangeSet named = awaitResult(
          rebuild
              ? "recover regions --accept-data-loss --wait-timeout 15s" + lostStores
              : "recover show",
          newest);
      check(named);
      if (lost.isEmpty() && named.ranges().isEmpty()) {
        servers.awaitReady();
        servers.must("region check --wait");
      }
      recoverOlderImagesAlone(named);
    }

    /** A replica that has missed a split or merge cannot run beside the newer regions. */
    private void recoverOlderImagesAlone(RangeSet lost) {
      for (Image image : survivors) {
        if (image.applied().keySet().stream().map(KeyRange::single).anyMatch(lost::covers)) {
          servers.stopAll();
          System.out.println("alone: " + image);
          new Disaster(servers, history, List.of(image)).recoverAndCheck(/* idle= */ false);
        }
      }
    }

    private void declareRestored(int server, Set<Integer> lost) {
      Ended ended = ImagedServers.offline("recover volumes " + servers.directory(server)
          + " --accept-data-loss" + (lost.isEmpty() ? "" : " --lost-servers " + list("m", lost)));
      assertThat(ended.exitCode()).as("%s", ended).isZero();
    }

    /** Returns the ranges that the command names as lost. They have no key of the newest image. */
    private RangeSet awaitResult(String command, Image newest) {
      List<KeyRange> named = new ArrayList<>();
      eventually().untilAsserted(() -> {
        Ended ended = servers.quorate(command + " --json");
        assertThat(ended.out()).as("%s", ended).isNotEmpty();
        JsonNode result = new ObjectMapper().readTree(ended.out());
        named.clear();
        for (String field : List.of("regions", "unreadable")) {
          result
              .path(field)
              .forEach(range -> named.add(KeyRange.of(
                  Bytes.utf8(range.path("start").asText()),
                  Bytes.utf8(range.path("end").asText()))));
        }
        assertThat(ended.exitCode()).as("%s", ended).isEqualTo(named.isEmpty() ? 0 : 1);
        assertThat(result.findValuesAsText("state"))
            .as("%s", ended)
            .doesNotContain("WAITING", "RECOVERABLE");
        assertThat(newest.applied().keySet())
            .as("%s", ended)
            .noneMatch(key -> named.stream().anyMatch(range -> range.contains(key)));
      });
      return RangeSet.of(named);
    }

    private void check(RangeSet lost) {
      Map<Bytes, Long> expected = new TreeMap<>();
      survivors.forEach(image -> expected.putAll(image.applied()));
      long revision = expected.values().stream().reduce(0L, Math::max);
      int applied = expected.size();
      expected.keySet().removeIf(key -> lost.covers(KeyRange.single(key)));
      System.out.println("lost: " + lost.ranges() + " with " + (applied - expected.size())
          + " keys of older images");
      Map<Bytes, Long> found = new TreeMap<>();
      try (QuorateClient client = history.open()) {
        for (KeyRange range : lost.gapsFrom(Bytes.EMPTY)) {
          client.blocking().iterate(range, RangeOptions.DEFAULT).forEachRemaining(kv -> {
            assertThat(kv.value()).isEqualTo(kv.key());
            found.put(kv.key(), kv.modRevision());
          });
        }
        assertThat(found).containsAllEntriesOf(expected);
        for (Bytes key : found.keySet()) {
          assertThat(client.blocking().put(key, key).revision()).isGreaterThan(revision);
        }
      }
    }

    private static String list(String prefix, Set<Integer> numbers) {
      return numbers.stream().map(number -> prefix + number).collect(Collectors.joining(","));
    }
  }
}
