package io.quorate.console;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.options.ColorScheme;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/**
 * The Chromium on the path, without a window. Used by the thread that made it, as Playwright
 * demands.
 */
final class ChromiumHost implements AutoCloseable {
  private static final List<String> NAMES =
      List.of("chromium", "chromium-browser", "google-chrome");
  private static final double TIMEOUT_MILLIS = 15_000;

  private final Playwright playwright;
  private final Browser browser;
  /**
   * What pages report: errors of scripts, blocked content, and dialogs, of which there must be
   * none.
   */
  private final List<String> complaints = new CopyOnWriteArrayList<>();

  private ChromiumHost(Path program) {
    playwright = Playwright.create(
        new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
    browser =
        playwright.chromium().launch(new BrowserType.LaunchOptions().setExecutablePath(program));
  }

  static ChromiumHost start() {
    Optional<Path> program = find();
    assumeTrue(
        program.isPresent(),
        "no Chromium on the path: install the package chromium to test the console's pages");
    return new ChromiumHost(program.orElseThrow());
  }

  private static Optional<Path> find() {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
        .flatMap(folder -> NAMES.stream().map(name -> Path.of(folder, name)))
        .filter(Files::isExecutable)
        .findFirst();
  }

  Page open(String url) {
    return open(url, new Browser.NewContextOptions().setViewportSize(1_000, 800));
  }

  Page open(String url, ColorScheme scheme, int width, int height) {
    return open(
        url, new Browser.NewContextOptions().setViewportSize(width, height).setColorScheme(scheme));
  }

  Page open(String url, Browser.NewContextOptions options) {
    BrowserContext context = browser.newContext(options);
    context.setDefaultTimeout(TIMEOUT_MILLIS);
    Page page = context.newPage();
    page.onPageError(complaints::add);
    page.onDialog(dialog -> {
      complaints.add("dialog: " + dialog.message());
      dialog.dismiss();
    });
    page.onConsoleMessage(message -> {
      // The browser reports each response that is not 200, too; pages handle those.
      if (message.type().equals("error") && !message.text().startsWith("Failed to load resource")) {
        complaints.add(message.text());
      }
    });
    page.navigate(url);
    return page;
  }

  List<String> complaints() {
    return complaints;
  }

  @Override
  public void close() {
    browser.close();
    playwright.close();
  }
}
