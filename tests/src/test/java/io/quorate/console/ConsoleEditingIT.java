package io.quorate.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import io.quorate.cli.CommandRun;
import io.quorate.client.BlockingClient;
import io.quorate.client.ClientConfig;
import io.quorate.client.KeyValue;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.lease.Session;
import io.quorate.client.placement.Located;
import io.quorate.client.recipe.FairLock;
import io.quorate.client.recipe.Held;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.model.Bytes;
import io.quorate.model.HostPort;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The console changes only what the user has chosen, and says when it shows a part. */
class ConsoleEditingIT {
  private static EmbeddedCluster cluster;
  private static ConsoleNode console;
  private static ChromiumHost chromium;
  private static BlockingClient kv;

  @BeforeAll
  static void start() {
    chromium = ChromiumHost.start();
    PlaywrightAssertions.setDefaultAssertionTimeout(60_000);
    cluster = EmbeddedCluster.builder().stores(1).splitKeys("m").start();
    kv = cluster.client().blocking();
    console = ConsoleNode.start(
        ConsoleConfig.local(new HostPort("127.0.0.1", 0), ClientConfig.of(cluster.pdAddresses())));
  }

  @AfterAll
  static void stop() {
    if (chromium != null) {
      chromium.close();
      console.close();
      cluster.close();
    }
  }

  private static Page open(String page) {
    return chromium.open(console.url() + "#/" + page);
  }

  private static void click(Page page, String button) {
    page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName(button).setExact(true))
        .click();
  }

  private static Locator dialog(Page page) {
    return page.getByRole(AriaRole.DIALOG);
  }

  private static void fill(Page page, String label, String text) {
    dialog(page)
        .getByLabel(label, new Locator.GetByLabelOptions().setExact(true))
        .fill(text);
  }

  private static KeyValue stored(String key) {
    return kv.get(Bytes.utf8(key)).orElseThrow();
  }

  @Test
  void aNewKeyIsTextAndReplacesNothing() {
    try (Page page = open("keys")) {
      click(page, "New key …");
      fill(page, "Key", "(1)");
      fill(page, "Value", "mine");
      kv.put(Bytes.utf8("(1)"), Bytes.utf8("theirs"));
      click(page, "Put");
      assertThat(dialog(page).getByRole(AriaRole.ALERT)).containsText("This key exists");
      assertThat(stored("(1)").value().toUtf8()).isEqualTo("theirs");
    }
  }

  @Test
  void anEditKeepsTheDeadline() {
    Bytes key = Bytes.utf8("timed");
    kv.put(key, key, Duration.ofHours(1));
    Awaitility.await().until(() -> kv.timeToLive(key).orElseThrow().toSeconds() < 3_598);
    try (Page page = open("keys?key=timed")) {
      click(page, "Edit …");
      fill(page, "Value", "edited");
      Duration before = kv.timeToLive(key).orElseThrow();
      click(page, "Put");
      assertThat(page.locator(".detail pre")).containsText("edited");
      assertThat(kv.timeToLive(key).orElseThrow()).isLessThanOrEqualTo(before);
    }
  }

  @Test
  void theCommandOfAnEditKeepsTheLease() {
    long lease = cluster.client().leases().grant(3_600).join().id();
    kv.put(Bytes.utf8("leased"), Bytes.utf8("old"), PutOptions.DEFAULT.withLease(lease));
    try (Page page = open("keys?key=leased")) {
      click(page, "Edit …");
      fill(page, "Value", "new");
      assertThat(dialog(page).locator("code")).containsText("new");
      Stream<String> words = Pattern.compile("'([^']*)'|(\\S+)")
          .matcher(dialog(page).locator("code").innerText())
          .results()
          .map(word -> word.group(1) == null ? word.group(2) : word.group(1));
      CommandRun run =
          CommandRun.of(Stream.concat(words.skip(1), Stream.of("--pd=" + cluster.pdAddresses()))
              .toArray(String[]::new));
      assertThat(stored("leased").value().toUtf8()).as("%s", run).isEqualTo("new");
      assertThat(stored("leased").lease()).isEqualTo(lease);
    }
  }

  @Test
  void aLargeValueGivesASmallDialogThatBackCloses() {
    // The lines are long, because a browser needs seconds for a text field with 70,000 short ones.
    kv.put(Bytes.utf8("large"), Bytes.utf8(("word ".repeat(19) + "last\n").repeat(3_500)));
    try (Page page = open("overview")) {
      page.navigate(console.url() + "#/keys?key=large");
      click(page, "Edit …");
      assertThat((Integer) dialog(page).evaluate("dialog => dialog.scrollHeight"))
          .isLessThan(2_000);
      page.goBack();
      assertThat(dialog(page)).hasCount(0);
    }
  }

  @Test
  void theHistoryContinuesAndAReloadKeepsTheKey() {
    for (int i = 0; i < 60; i++) {
      kv.put(Bytes.utf8("busy"), Bytes.utf8("v" + i));
    }
    try (Page page = open("keys")) {
      page.getByRole(AriaRole.TREEITEM, new Page.GetByRoleOptions().setName("busy"))
          .click();
      assertThat(page.locator(".detail h2")).hasText("busy");
      page.reload();
      click(page, "Show older");
      assertThat(page.locator(".history tr")).hasCount(60);
    }
  }

  @Test
  void theHolderOfALockIsRightAmongManyLeases() {
    QuorateClient client = cluster.client();
    FairLock lock = new FairLock(client, Bytes.utf8("deploy"));
    try (Session waiter = client.leases().session(600).join()) {
      IntStream.range(0, 1_160)
          .mapToObj(i -> client.leases().grant(600))
          .toList()
          .forEach(CompletableFuture::join);
      try (Session holder = client.leases().session(600).join();
          Page page = open("leases")) {
        Held held = lock.acquire(holder).join();
        CompletableFuture<Held> next = lock.acquire(waiter);
        Locator section = page.locator("section").first();
        assertThat(section).containsText("Page 1");
        Locator rows =
            section.locator("tbody tr").filter(new Locator.FilterOptions().setHasText("deploy"));
        page.waitForCondition(
            () -> kv.range(KeyRange.prefix(Bytes.utf8("deploy"))).count() == 2);
        page.reload();
        assertThat(section).containsText("Page 1");
        if (rows.count() == 0) {
          section.getByText("Next").click();
        }
        assertThat(rows).containsText(Long.toHexString(holder.id()));
        rows.getByTitle("Revoke lease " + Long.toHexString(holder.id())).click();
        click(page, "Revoke");
        assertThat(next).succeedsWithin(Duration.ofMinutes(1));
        held.close();
      }
    }
  }

  @Test
  void onlyTheShownRegionIsSplit() {
    cluster.client().namespaces().create("shop").join();
    try (QuorateClient shop = cluster.client().namespace("shop");
        Page page = open("regions?search=shop")) {
      shop.blocking().put(Bytes.utf8("a"), Bytes.EMPTY);
      assertThat(page.locator(".lines .row")).hasCount(1);
      page.locator(".lines .row").click();
      split(page, "g");
      assertThat(page.locator("p.keys")).containsText("g");
      assertThat(shop.placement().listRegions().join()).hasSize(2);

      Located first = cluster.client().placement().listRegions().join().getFirst();
      page.navigate(console.url() + "#/regions/" + first.region().id());
      split(page, "x");
      assertThat(dialog(page).getByRole(AriaRole.ALERT))
          .containsText("region " + first.region().id());
      assertThat(cluster.client().placement().listRegions().join()).hasSize(2);
    }
  }

  private static void split(Page page, String key) {
    click(page, "Split …");
    dialog(page).getByRole(AriaRole.TEXTBOX).fill(key);
    click(page, "Split");
  }

  @Test
  void aPhoneShowsTheWholeWidth() {
    try (Page page = chromium.open(console.url() + "#/overview", ColorScheme.LIGHT, 390, 800)) {
      assertThat(page.locator("main h1")).containsText("1 store");
      assertThat(
              page.evaluate(
                  "() => [...document.querySelectorAll('html, header, figcaption')].filter(each => each.scrollWidth > each.clientWidth).map(each => each.tagName)"))
          .isEqualTo(List.of());
    }
  }
}
