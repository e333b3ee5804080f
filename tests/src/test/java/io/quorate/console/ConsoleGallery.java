package io.quorate.console;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.quorate.client.ClientConfig;
import io.quorate.model.HostPort;
import io.quorate.placement.load.LoadLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/**
 * Takes pictures of the console for people to look at, and of the heat map for the documentation.
 *
 * <p>Arguments: {@code simulate PORT REGIONS} serves a simulated cluster until the process ends;
 * {@code pictures URL FOLDER PAGE…} takes a picture of each page (the address behind {@code #/}) in
 * both themes.
 */
final class ConsoleGallery {
  private static final int WIDTH = 1_280;
  private static final int HEIGHT = 800;
  private static final double SETTLE_MILLIS = 1_500;

  private ConsoleGallery() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    if (arguments[0].equals("simulate")) {
      simulate(Integer.parseInt(arguments[1]), Integer.parseInt(arguments[2]));
    } else {
      takePictures(arguments);
    }
  }

  private static void simulate(int port, int regions) throws IOException, InterruptedException {
    Path data = Files.createTempDirectory("console-gallery-");
    SimulatedStores stores =
        new SimulatedStores(data, "127.0.0.1:" + port, regions, LoadLimits.defaults());
    ConsoleNode console = ConsoleNode.start(ConsoleConfig.local(
        new HostPort("127.0.0.1", port + 1), ClientConfig.of(stores.address())));
    System.out.println(console.url());
    Thread.currentThread().join();
  }

  private static void takePictures(String... arguments) throws IOException {
    Path folder = Files.createDirectories(Path.of(arguments[2]));
    try (ChromiumHost chromium = ChromiumHost.start()) {
      for (int i = 3; i < arguments.length; i++) {
        for (ColorScheme scheme : new ColorScheme[] {ColorScheme.LIGHT, ColorScheme.DARK}) {
          try (Page page =
              chromium.open(arguments[1] + "#/" + arguments[i], scheme, WIDTH, HEIGHT)) {
            page.waitForTimeout(SETTLE_MILLIS);
            String name = arguments[i].replaceAll("[^\\w]+", "-") + "-"
                + scheme.name().toLowerCase(Locale.ROOT) + ".png";
            page.screenshot(new Page.ScreenshotOptions().setPath(folder.resolve(name)));
          }
        }
      }
      chromium.complaints().forEach(System.out::println);
    }
  }
}
