package io.quorate.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.BoundingBox;
import io.quorate.auth.ClusterKey;
import io.quorate.client.ClientConfig;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.lease.Session;
import io.quorate.client.placement.Located;
import io.quorate.client.recipe.FairLock;
import io.quorate.client.recipe.Held;
import io.quorate.client.typed.Tuple;
import io.quorate.client.watch.Watch;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.model.Bytes;
import io.quorate.model.HostPort;
import io.quorate.model.KeyRange;
import io.quorate.model.StoreId;
import io.quorate.placement.load.LoadLimits;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.ChangeStoreRequest;
import io.quorate.proto.ShowLoadRequest;
import io.quorate.proto.ShowLoadResponse;
import io.quorate.proto.etcd.AuthEnableRequest;
import io.quorate.proto.etcd.AuthRoleAddRequest;
import io.quorate.proto.etcd.AuthRoleGrantPermissionRequest;
import io.quorate.proto.etcd.AuthUserAddRequest;
import io.quorate.proto.etcd.AuthUserGrantRoleRequest;
import io.quorate.proto.etcd.auth.Permission;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every page in a real browser, with one live cluster. The order matters: the last tests enable
 * authentication.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsolePageIT {
  private static final String HOSTILE = "<img src=x onerror=alert(1)>";
  private static final int TIMEOUT_MILLIS = 60_000;

  private static EmbeddedCluster cluster;
  private static ConsoleNode console;
  private static ChromiumHost chromium;

  @BeforeAll
  static void start() {
    chromium = ChromiumHost.start();
    PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MILLIS);
    cluster = EmbeddedCluster.builder()
        .clusterKey(ClusterKey.random())
        .splitKeys("c", "f", "j", "p")
        .configureStores(
            config -> config.withHeartbeats(Duration.ofMillis(500), Duration.ofMillis(500)))
        .configurePds(
            config -> config.withLoad(LoadLimits.defaults().withSlice(Duration.ofSeconds(1))))
        .start();
    console = ConsoleNode.start(ConsoleConfig.local(
        new HostPort("127.0.0.1", 0),
        ClientConfig.of(cluster.pdAddresses())
            .withTimeouts(Duration.ofSeconds(5), Duration.ofSeconds(1))));
  }

  @AfterAll
  static void stop() {
    if (chromium != null) {
      chromium.close();
    }
    if (console != null) {
      console.close();
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  @AfterEach
  void pagesComplainOfNothing() {
    assertThat(chromium.complaints()).isEmpty();
  }

  private static QuorateClient client() {
    return cluster.client();
  }

  private static void put(String key, String value) {
    var _ = client().put(Bytes.utf8(key), Bytes.utf8(value)).join();
  }

  private static Page open(String page) {
    return chromium.open(console.url() + "#/" + page);
  }

  private static Locator button(Page page, String name) {
    return page.getByRole(
        AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name).setExact(true));
  }

  private static Locator dialog(Page page) {
    return page.getByRole(AriaRole.DIALOG);
  }

  private static Locator field(Page page, String label) {
    return dialog(page).getByLabel(label, new Locator.GetByLabelOptions().setExact(true));
  }

  @Test
  @Order(1)
  void overviewShowsHealthAndStores() {
    try (Page page = open("overview")) {
      assertThat(page.locator("main h1")).hasText("3 stores up, 5 regions with a leader.");
      assertThat(page.locator(".health")).hasText("Healthy");
      assertThat(page.locator("main table").first().locator("tbody tr")).hasCount(3);
      assertThat(page.locator(".capacity"))
          .containsText(Pattern.compile("Capacity .+ on 3 stores"));
      assertThat(page.locator(".per-store figure").first().locator("path.line")).hasCount(3);
      assertThat(page.locator(".per-store path.mark")).hasCount(0);
      page.keyboard().press("3");
      assertThat(page.locator("main h1")).hasText("Regions");
    }
  }

  @Test
  @Order(1)
  void anUncountedRegionDoesNotLookEmpty(@TempDir Path directory) {
    try (SimulatedStores stores =
            new SimulatedStores(directory, "127.0.0.1:0", 3, LoadLimits.defaults());
        ConsoleNode other = ConsoleNode.start(
            ConsoleConfig.local(new HostPort("127.0.0.1", 0), ClientConfig.of(stores.address())));
        Page page = chromium.open(other.url() + "#/overview")) {
      stores.setFirstRegionCounted(false);
      Locator main = page.locator("main");
      assertThat(main).containsText("3 regions with a leader");
      assertThat(main).containsText("(1 of 3 regions not counted yet)");
      page.keyboard().press("3");
      assertThat(main.getByText("unknown")).hasCount(2);

      stores.setFirstRegionCounted(true);
      assertThat(main.getByText("unknown")).hasCount(0);
      page.keyboard().press("1");
      assertThat(main).containsText(Pattern.compile("[0-9] keys, [^(]+ · revision"));
    }
  }

  @Test
  @Order(1)
  void storePageShowsPercentilesErrorsAndMemory() {
    Bytes key = Bytes.utf8("leased");
    CompletableFuture<?> refused = client().put(key, key, PutOptions.DEFAULT.withLease(1));
    assertThat(refused).failsWithin(Duration.ofMillis(TIMEOUT_MILLIS));
    try (Page page = open("overview");
        Watch watch = client().watch(key, update -> {})) {
      assertThat(page.locator(".requests")).containsText("1 LEASE_NOT_FOUND");
      Located region =
          client().placement().lookup(KeyRange.single(key), 1).join().regions().get(0);
      String store = region.leader().orElseThrow().store().toString();
      page.locator("a[href='#/stores/" + store + "']").first().click();
      assertThat(page.locator("main h1")).hasText("Store " + store);
      assertThat(page.locator(".requests")).containsText("Median");
      assertThat(page.locator(".why")).containsText("leaderships");
      assertThat(page.locator(".memory"))
          .containsText(Pattern.compile("default\\s*region watches"));
      assertThat(watch.done()).isNotDone();
    }
  }

  @Test
  @Order(2)
  void regionIsSplitWhileItIsShown() {
    try (Page page = open("regions");
        Page other = open("regions")) {
      assertThat(page.locator(".lines .row")).hasCount(5);
      page.getByRole(AriaRole.SEARCHBOX).fill("j");
      assertThat(page.locator(".lines .row")).hasCount(2);
      page.locator(".lines .row").last().click();
      assertThat(page.locator("p.keys")).containsText("j … p");
      assertThat(page.locator(".reasons li").first()).isVisible();
      button(page, "Split …").click();
      dialog(page).getByRole(AriaRole.TEXTBOX).fill("m n");
      assertThat(dialog(page).locator("code")).hasText("quorate region split 'm n'");
      button(page, "Split").click();
      assertThat(page.locator("p.keys")).containsText("m n");
      assertThat(other.locator(".lines .row")).hasCount(6);
    }
  }

  @Test
  @Order(3)
  void keysAreTextWhateverTheyContain() {
    put(HOSTILE, "{\"n\":12345678901234567890}");
    put("app/" + HOSTILE + "/x", HOSTILE);
    put("app/plain", "one\ntwo\nthree");
    put("app/plain", "one\n2\nthree");
    try (Page page = open("keys")) {
      page.getByRole(AriaRole.TREEITEM, new Page.GetByRoleOptions().setName(HOSTILE))
          .click();
      assertThat(page.locator(".detail h2")).hasText(HOSTILE);
      assertThat(page.locator(".detail pre")).containsText("\"n\": 12345678901234567890");
      page.getByRole(AriaRole.TREEITEM, new Page.GetByRoleOptions().setName("app/"))
          .click();
      page.getByRole(AriaRole.TREEITEM, new Page.GetByRoleOptions().setName(HOSTILE + "/"))
          .click();
      page.getByRole(AriaRole.TREEITEM, new Page.GetByRoleOptions().setName("x").setExact(true))
          .click();
      assertThat(page.locator(".detail pre")).containsText(HOSTILE);
      assertThat(page.locator("main img")).hasCount(0);

      page.getByRole(AriaRole.TREEITEM, new Page.GetByRoleOptions().setName("plain"))
          .click();
      button(page, "What changed").click();
      assertThat(page.locator(".removed")).hasText("- two");
      assertThat(page.locator(".added")).hasText("+ 2");
    }
  }

  @Test
  @Order(3)
  void tuplesAndRemainingTimesAreShown() {
    Bytes key = Tuple.of("shop", 7).pack();
    client().blocking().put(key, Bytes.utf8("seven"), Duration.ofHours(1));
    try (Page page = open("keys")) {
      assertThat(page.locator("[role=treeitem]").first()).isVisible();
      page.getByLabel("Prefix").fill("(\"shop\")");
      page.getByLabel("Prefix").press("Enter");
      assertThat(page.locator("[role=treeitem]")).hasText("(\"shop\", 7)");
      page.locator("[role=treeitem]").click();
      assertThat(page.locator(".detail")).containsText("ends in");
    } finally {
      client().blocking().delete(key);
    }
  }

  @Test
  @Order(4)
  void keysAreWatchedAndWritten() {
    try (Page page = open("keys")) {
      assertThat(page.locator("[role=treeitem]").first()).isVisible();
      button(page, "Live").click();
      Locator events = page.locator(".live li");
      // The watch starts with its first answer; what is put before it is not shown.
      await().atMost(Duration.ofMillis(TIMEOUT_MILLIS)).until(() -> {
        put("live", HOSTILE);
        page.waitForTimeout(100);
        return events.count() > 0;
      });
      assertThat(events.first()).containsText(HOSTILE);

      button(page, "New key …").click();
      field(page, "Key").fill("new'key");
      field(page, "Value").fill("v1");
      assertThat(dialog(page).locator("code")).containsText("quorate txn --when");
      button(page, "Put").click();
      assertThat(page.locator(".detail h2")).hasText("new'key");
      assertThat(events.filter(new Locator.FilterOptions().setHasText("new'key")))
          .hasCount(1);

      button(page, "Edit …").click();
      field(page, "Value").fill("v2");
      put("new'key", "of another user");
      button(page, "Put").click();
      assertThat(dialog(page).getByRole(AriaRole.ALERT)).containsText("has changed since");
      button(page, "Cancel").click();
      assertThat(page.locator(".detail pre")).containsText("of another user");
      put("new'key", "a\r\n\0");
      assertThat(page.locator(".detail pre")).containsText("\\u0000");
      button(page, "Edit …").click();
      assertThat(field(page, "Value in hexadecimal")).hasValue("610d0a00");
      button(page, "Cancel").click();
      button(page, "Delete …").click();
      button(page, "Delete").click();
      assertThat(page.locator(".detail")).containsText("The key does not exist.");
      assertThat(page.locator(".history tr").first()).containsText("deleted");
      assertThat(client().get(Bytes.utf8("new'key")).join()).isEmpty();
    }
  }

  @Test
  @Order(5)
  void locksNameTheirHolder() {
    Session session = client().leases().session(30).join();
    try (Page page = open("leases")) {
      Held held = new FairLock(client(), Bytes.utf8("deploy")).acquire(session).join();
      assertThat(held.isHeld()).isTrue();
      Locator rows = page.locator("section").first().locator("tbody tr");
      assertThat(rows).hasCount(1);
      assertThat(rows).containsText("deploy");
      String lease = Long.toHexString(session.id());
      rows.getByTitle("Revoke lease " + lease).click();
      button(page, "Revoke").click();
      assertThat(rows).hasCount(0);
    } finally {
      session.close();
    }
  }

  @Test
  @Order(6)
  void heatMapShowsTheBusyRegion() {
    try (Page page = open("heat")) {
      Locator busiest = page.locator("main tbody tr");
      await().atMost(Duration.ofMillis(TIMEOUT_MILLIS)).until(() -> {
        for (int i = 0; i < 100; i++) {
          var _ = client().get(Bytes.utf8("d" + i)).join();
        }
        page.waitForTimeout(200);
        button(page, "Reads").click();
        // The first samples may still hold the reads of earlier tests, in other regions.
        return busiest.allTextContents().stream().limit(1).anyMatch(row -> row.contains("c … f"));
      });
      Locator map = page.locator("canvas");
      BoundingBox box = Objects.requireNonNull(map.boundingBox());
      double y = box.y + 20;
      double x = box.x + box.width;
      page.mouse().move(x - 3, y);
      assertThat(page.getByRole(AriaRole.TOOLTIP)).containsText("region");
      page.mouse().down();
      page.mouse().move(x - 60, y + 60);
      page.mouse().up();
      assertThat(button(page, "Show all keys and times")).isVisible();
      page.keyboard().press("Escape");
      assertThat(button(page, "Show all keys and times")).isHidden();
    }
  }

  @Test
  @Order(7)
  void lostStoreIsReportedWithACommand() {
    try (Page page = open("overview")) {
      assertThat(page.locator(".health")).hasText("Healthy");
      cluster.killStore(3);
      Locator problem = page.locator(".problems li")
          .filter(new Locator.FilterOptions().setHasText("has sent no heartbeat"));
      assertThat(problem).containsText("start it again, or drain it");
      assertThat(problem.locator("code")).hasText("quorate store why 3");
      assertThat(page.locator("main h1")).containsText("2 of 3 stores up");
      cluster.startStore(3);
      assertThat(page.locator("main h1")).containsText("3 stores up");
    }
  }

  /** The same server under its other name is another site to the browser. */
  @Test
  @Order(8)
  void otherSitesCannotWrite() {
    String script =
        "([url, type]) => fetch(url + 'api/v1/key/put', {method: 'POST', mode: type ? 'cors' : 'no-cors',"
            + " headers: type ? {'Content-Type': type} : {}, body: JSON.stringify({key: 'forged', value: type})})"
            + ".then(answer => answer.status, () => 'failed')";
    String other = console.url().replace("127.0.0.1", "localhost");
    try (Page page = chromium.open(other, new Browser.NewContextOptions().setBypassCSP(true))) {
      for (String type : List.of("", "text/plain", "application/json")) {
        assertThat(page.evaluate(script, List.of(console.url(), type))).isEqualTo("failed");
      }
      assertThat(client().get(Bytes.utf8("forged")).join()).isEmpty();
      assertThat(page.evaluate(script, List.of(other, "application/json"))).isEqualTo(200);
      assertThat(client().get(Bytes.utf8("forged")).join()).isPresent();
    }
    chromium.complaints().removeIf(text -> text.contains("CORS policy"));
  }

  private static void administer(Consumer<AdministerRequest.Builder> change) {
    AdministerRequest.Builder request = AdministerRequest.newBuilder();
    change.accept(request);
    assertThat(client().placement().auth().administer(request.build()).join().getRefusal())
        .isEmpty();
  }

  private static void addUser(String name, String role) {
    administer(call -> call.setUserAdd(
        AuthUserAddRequest.newBuilder().setName(name).setPassword(name + "'s secret")));
    administer(call ->
        call.setGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(role)));
  }

  private static void logIn(Page page, String name, String password) {
    page.getByLabel("Name").fill(name);
    page.getByLabel("Password").fill(password);
    button(page, "Log in").click();
  }

  @Test
  @Order(8)
  void namespacesAreNamedAndTheirKeysCanBeShown() {
    client().namespaces().create("shop").join();
    try (QuorateClient shop = client().namespace("shop");
        Page page = open("regions?search=shop")) {
      shop.blocking().put(Bytes.utf8("of-the-shop"), Bytes.EMPTY);
      assertThat(page.locator(".lines .row .range")).hasText("shop: −∞ … +∞");
      page.locator(".lines .row").click();
      page.getByText("Show keys").click();
      assertThat(page.locator("[role=treeitem]")).hasText(Pattern.compile("of-the-shop"));
      page.getByLabel("Namespace", new Page.GetByLabelOptions().setExact(true))
          .selectOption("default");
      assertThat(page.locator("main")).containsText("app/");

      page.navigate(console.url() + "#/namespaces");
      assertThat(page.locator(".lines .row").first())
          .containsText(Pattern.compile("default.*[1-9][\\d.]* K?i?B"));
      page.navigate(console.url() + "#/overview");
      page.getByLabel("Time", new Page.GetByLabelOptions().setExact(true)).selectOption("Last day");
      assertThat(page.locator("figure").first().locator(".times span")).hasCount(3);
      assertThat(page.locator("figure").first().locator(".values")).containsText("keys/s");
    }
  }

  @Test
  @Order(9)
  void usersReadAndWriteOnlyPermittedKeys() {
    addUser("root", "root");
    administer(call -> call.setRoleAdd(AuthRoleAddRequest.newBuilder().setName("app")));
    KeyRange app = KeyRange.prefix(Bytes.utf8("app/"));
    administer(call -> call.setGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
        .setName("app")
        .setPerm(Permission.newBuilder()
            .setPermType(Permission.Type.READ)
            .setKey(app.start().toByteString())
            .setRangeEnd(app.end().toByteString()))));
    addUser("anna", "app");
    try (Page page = open("keys")) {
      assertThat(page.locator("[role=treeitem]").first()).isVisible();
      administer(call -> call.setEnable(AuthEnableRequest.getDefaultInstance()));
      page.reload();
      logIn(page, "anna", "wrong");
      assertThat(page.getByRole(AriaRole.ALERT)).hasText("Wrong name or password.");
      logIn(page, "anna", "anna's secret");
      assertThat(page.locator(".user")).containsText("anna");
      assertThat(page.locator("[role=treeitem]")).hasCount(2);
      page.getByRole(AriaRole.TREEITEM, new Page.GetByRoleOptions().setName("plain"))
          .click();
      button(page, "Delete …").click();
      button(page, "Delete").click();
      assertThat(dialog(page).getByRole(AriaRole.ALERT)).containsText("permission denied");
      button(page, "Cancel").click();
      assertThat(page.url()).doesNotContain("secret");

      page.navigate(console.url() + "#/regions");
      page.locator(".lines .row").first().click();
      assertThat(page.locator(".reasons")).containsText("Only users with the role root");
      assertThat(button(page, "Merge …")).isDisabled();

      page.navigate(console.url() + "#/heat");
      assertThat(page.locator("main")).containsText("Only the cluster root sees the heat map");
      page.navigate(console.url() + "#/regions");
      assertThat(page.locator(".lines")).containsText("(hidden)");
      assertThat(page.locator(".lines")).not().containsText("m n");
      page.locator(".lines .row").first().click();

      button(page, "Log out").click();
      logIn(page, "root", "root's secret");
      assertThat(button(page, "Merge …")).isEnabled();
      assertThat(page.locator(".reasons li").first()).containsText(Pattern.compile("\\w"));
    }
  }

  @Test
  @Order(10)
  void overviewMarksWhereAStoreJoinedAndLeft() {
    try (EmbeddedCluster growing = EmbeddedCluster.builder()
            .stores(1)
            .replicas(1)
            .configurePds(
                config -> config.withLoad(LoadLimits.defaults().withSlice(Duration.ofMillis(200))))
            .start();
        ConsoleNode own = ConsoleNode.start(ConsoleConfig.local(
            new HostPort("127.0.0.1", 0), ClientConfig.of(growing.pdAddresses())))) {
      awaitRecorded(growing, 1);
      growing.startStore(2);
      awaitRecorded(growing, 2);
      growing
          .client()
          .placement()
          .admin()
          .changeStore(new StoreId(2), ChangeStoreRequest.Change.DRAIN)
          .join();
      awaitRecorded(growing, 1);
      try (Page page = chromium.open(own.url() + "#/overview")) {
        assertThat(page.locator(".per-store > p"))
            .containsText(
                Pattern.compile("store 2 \\(server-2\\) joined.*store 2 \\(server-2\\) left"));
        assertThat(page.locator(".per-store figure").first().locator("path.mark"))
            .hasCount(2);
      }
    }
  }

  private static void awaitRecorded(EmbeddedCluster of, int stores) {
    ShowLoadRequest recent =
        ShowLoadRequest.newBuilder().setAgeMs(60_000).setStores(true).build();
    Awaitility.await().atMost(Duration.ofMillis(TIMEOUT_MILLIS)).until(() -> {
      ShowLoadResponse load = of.client().placement().showLoad(recent).join();
      return load.getColumnsCount() > 0
          && load.getColumns(load.getColumnsCount() - 1).getStoresCount() == stores;
    });
  }
}
