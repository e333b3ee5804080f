package io.quorate.datamove.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.auth.AuthImage;
import io.quorate.client.backup.BackupException;
import io.quorate.datamove.backup.BackupSource;
import io.quorate.datamove.backup.CopyContents;
import io.quorate.datamove.backup.EmptyBackup;
import io.quorate.datamove.backup.NamespaceCopies.Listed;
import io.quorate.datamove.storage.DirectoryStorage;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.transfer.EachNamespace;
import io.quorate.proto.NamespaceInfo;
import io.quorate.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which namespaces and users a point of an archive restores. */
class ArchiveContentsTest {
  private static final long SECOND = 1_000;

  @TempDir
  Path directory;

  private FileStorage storage() {
    return new DirectoryStorage(directory);
  }

  private static ArchivePoint revision(long revision) {
    return new ArchivePoint(revision, Optional.empty(), 0, false);
  }

  private static ArchivePoint time(long millis) {
    return new ArchivePoint(0, Optional.of(Instant.ofEpochMilli(millis)), 0, false);
  }

  /** Returns the restored revision of each namespace. */
  private static Map<String, Long> revisions(CopyContents contents) {
    Map<String, Long> revisions = new TreeMap<>();
    for (Listed one : contents.namespaces()) {
      try (BackupSource source = contents.open(one.name(), 0)) {
        revisions.put(one.name(), source.manifest().revision());
      }
    }
    return revisions;
  }

  private void archive(String folder, long revision, long seconds) {
    ArchiveStore store = new ArchiveStore(storage().folder(folder));
    EmptyBackup.write(store.nextBase(), 1);
    try (ChangeWriter out = store.write(1)) {
      out.append(List.of(ArchiveRecord.checkpoint(revision, seconds * SECOND)));
    }
  }

  private CopyContents ofEarlierRelease(ArchivePoint point) throws IOException {
    Files.writeString(directory.resolve("_archives.json"), """
        {"clusterId": 1, "archives": [
          {"folder": "default-0", "namespace": {"name": "default"}},
          {"folder": "shop-1", "namespace": {"name": "shop"}}]}
        """);
    return ArchiveContents.at(storage(), point);
  }

  @Test
  void archivesThatStoppedTogetherAreRestoredToTheirOwnEnds() throws IOException {
    archive("default-0", 20, 950);
    archive("shop-1", 90, 1_000);

    for (ArchivePoint point :
        List.of(ArchivePoint.END, revision(90), new ArchivePoint(90, Optional.empty(), 0, true))) {
      CopyContents contents = ofEarlierRelease(point);
      assertThat(contents.announcement()).contains("restoring revision 90");
      assertThat(revisions(contents)).isEqualTo(Map.of("default", 20L, "shop", 90L));
    }
    assertThatThrownBy(() -> revisions(ofEarlierRelease(revision(50))))
        .hasMessageContaining("cannot restore revision 50");
  }

  @Test
  void aStuckArchiveOfATenantIsLeftOut() throws IOException {
    archive("default-0", 90, 90_000);
    archive("shop-1", 20, 1_000);

    CopyContents contents = ofEarlierRelease(ArchivePoint.END);
    assertThat(revisions(contents)).isEqualTo(Map.of("default", 90L));
    assertThat(contents.leftOut()).containsOnlyKeys("shop");
    assertThat(ArchiveCheck.run(storage()).complete()).isFalse();
  }

  @Test
  void aStuckArchiveOfDefaultNeedsADecision() {
    archive("default-0", 20, 1_000);
    archive("shop-1", 90, 90_000);

    assertThatThrownBy(() -> revisions(ofEarlierRelease(ArchivePoint.END)))
        .hasMessageContainingAll("default ends long before", "--to-revision 20");
    assertThat(ArchiveCheck.run(storage()).complete()).isFalse();
  }

  @Test
  void aLostListIsNoArchiveWithoutTenants() {
    archive(".", 20, 1_000);
    archive("shop-1", 20, 1_000);

    assertThatThrownBy(() -> ArchiveContents.at(storage(), ArchivePoint.END))
        .hasMessageContaining("is missing");
  }

  /** The state of a cluster during one second, in which it makes at most one write. */
  private record State(Moment moment, Map<String, NamespaceInfo> tenants, int users) {}

  /**
   * A cluster changes its tenants and users at random, also while its archive is stopped. Each
   * point is restored as it was, or is reported.
   */
  @Seeds(20)
  void noPointSilentlyLacksATenantOrHasOtherUsers(long seed) {
    Random random = new Random(seed);
    List<State> states = history(random);
    Set<State> archived = new LinkedHashSet<>();
    int stopAt = 5 + random.nextInt(20);
    for (int i = 0; i < states.size(); i++) {
      if (i < stopAt || i >= stopAt + 12) {
        archived.add(states.get(i));
      }
    }
    write(List.copyOf(archived));

    for (State state : states) {
      boolean reported = !restoresExactly(time(state.moment().millis()), List.of(state));
      assertThat(reported && archived.contains(state))
          .as("the time of %s is refused", state)
          .isFalse();
      long revision = state.moment().revision();
      var _ = restoresExactly(
          revision(revision),
          states.stream().filter(other -> other.moment().revision() == revision).toList());
    }
    assertThat(restoresExactly(ArchivePoint.END, List.of(states.get(states.size() - 1))))
        .isTrue();
  }

  /** A tenant lives for longer than the stop of the archive, which otherwise has no trace of it. */
  private static List<State> history(Random random) {
    List<State> states = new ArrayList<>();
    Map<String, NamespaceInfo> tenants = new TreeMap<>();
    Map<String, Integer> born = new HashMap<>();
    long revision = 2;
    int users = 0;
    for (int second = 0; second < 50; second++) {
      String name = "tenant" + random.nextInt(3);
      int draw = second == 0 ? 0 : random.nextInt(6);
      if (draw == 1) {
        users++;
      } else if (draw == 2 && !tenants.containsKey(name)) {
        born.put(name, second);
        tenants.put(
            name,
            NamespaceInfo.newBuilder()
                .setName(name)
                .setId(second)
                .setCreatedRevision(revision)
                .build());
      } else if (draw == 2 && second - born.getOrDefault(name, second) > 12) {
        tenants.remove(name);
      } else if (draw > 3) {
        revision++;
      }
      states.add(
          new State(new Moment(revision, (100 + second) * SECOND), Map.copyOf(tenants), users));
    }
    return states;
  }

  private void write(List<State> archived) {
    ArchiveCatalog catalog = new ArchiveCatalog(1, List.of(), List.of());
    Map<String, List<Moment>> checkpoints = new LinkedHashMap<>();
    Moment before = Moment.START;
    int users = -1;
    for (State state : archived) {
      Window window = new Window(before, state.moment());
      List<NamespaceInfo> all =
          new ArrayList<>(List.of(NamespaceInfo.newBuilder().setName("default").build()));
      all.addAll(state.tenants().values());
      catalog = catalog.with(
          all, window, info -> info.getId() == 0 ? ArchiveCatalog.ROOT : EachNamespace.label(info));
      catalog.archives().stream()
          .filter(one -> !one.dropped())
          .forEach(one -> checkpoints
              .computeIfAbsent(one.folder(), folder -> new ArrayList<>())
              .add(state.moment()));
      if (state.users() != users) {
        users = state.users();
        new AuthFiles(storage())
            .write(window, users, new AuthImage(users, false, new TreeMap<>(), new TreeMap<>(), 0));
      }
      before = state.moment();
    }
    new CatalogFiles(storage()).write(1, catalog);
    checkpoints.forEach((folder, moments) -> {
      ArchiveStore store = new ArchiveStore(storage().folder(folder));
      // One revision earlier, since a file without a further revision is not kept.
      long first = moments.get(0).revision() - 1;
      EmptyBackup.write(store.nextBase(), first);
      try (ChangeWriter out = store.write(first)) {
        moments.forEach(moment ->
            out.append(List.of(ArchiveRecord.checkpoint(moment.revision(), moment.millis()))));
      }
    });
  }

  /**
   * Returns false if the restore fails or leaves a tenant out.
   *
   * @param states those that the cluster had at the point
   */
  private boolean restoresExactly(ArchivePoint point, List<State> states) {
    try {
      CopyContents contents = ArchiveContents.at(storage(), point);
      Set<String> tenants = new TreeSet<>(revisions(contents).keySet());
      tenants.remove("default");
      Set<String> named = new TreeSet<>(tenants);
      named.addAll(contents.leftOut().keySet());
      Set<String> always = new TreeSet<>(states.get(0).tenants().keySet());
      states.forEach(state -> always.retainAll(state.tenants().keySet()));
      assertThat(named).as("%s", point).containsAll(always);
      if (!contents.leftOut().isEmpty()) {
        return false;
      }
      assertThat(tenants)
          .as("%s", point)
          .allMatch(name -> states.stream().anyMatch(state -> state.tenants().containsKey(name)));
      try (BackupSource source = contents.open("default", 0)) {
        assertThat((int) source.auth().orElseThrow().revision())
            .as("users at %s", point)
            .isIn(states.stream().map(State::users).toList());
      }
      return true;
    } catch (BackupException refused) {
      return false;
    }
  }

  @Test
  void aDroppedTenantLosesItsFilesAfterTheTimeToKeepAndItsEntryWithTheLastRevisionThatHadIt() {
    NamespaceInfo ofDefault = NamespaceInfo.newBuilder().setName("default").build();
    Window drop = new Window(new Moment(19, 9 * SECOND), new Moment(20, 10 * SECOND));
    ArchiveCatalog catalog = new ArchiveCatalog(1, List.of(), List.of())
        .with(
            List.of(
                ofDefault, NamespaceInfo.newBuilder().setName("shop").setId(1).build()),
            new Window(Moment.START, Moment.START),
            info -> info.getId() == 0 ? ArchiveCatalog.ROOT : "shop-1")
        .with(List.of(ofDefault), drop, info -> "unused");
    archive(".", 30, 20);
    archive("shop-1", 19, 9);
    new CatalogFiles(storage()).write(1, catalog);
    DroppedArchives dropped = new DroppedArchives(storage(), Duration.ofSeconds(60));

    assertThat(dropped.prune(catalog, 1, 70 * SECOND)).isEqualTo(catalog);
    assertThat(revisions(ArchiveContents.at(storage(), revision(15)))).containsKey("shop");

    assertThat(dropped.prune(catalog, 1, 71 * SECOND)).isEqualTo(catalog);
    assertThat(directory.resolve("shop-1")).doesNotExist();
    assertThat(ArchiveContents.at(storage(), revision(15)).leftOut()).containsOnlyKeys("shop");

    EmptyBackup.write(new ArchiveStore(storage()).nextBase(), 25);
    storage().folder("base-1").deleteAll();
    assertThat(dropped.prune(catalog, 1, 71 * SECOND).tenants()).isEmpty();
  }
}
