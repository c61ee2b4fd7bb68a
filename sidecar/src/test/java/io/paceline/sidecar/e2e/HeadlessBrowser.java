package io.paceline.sidecar.e2e;

import static org.awaitility.Awaitility.await;

import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.logging.Level;
import org.jspecify.annotations.Nullable;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;

/**
 * A headless Chromium instance for testing an agent's web UI. It doesn't contact any other host.
 */
final class HeadlessBrowser implements AutoCloseable {
  private static final Duration RENDER_TIMEOUT = Duration.ofSeconds(60);

  private final ChromeDriver chromium;

  /** Starts a browser with a fresh profile. */
  HeadlessBrowser(Path directory) {
    ChromeOptions options = new ChromeOptions();
    options.setBinary(RealProgram.CHROMIUM.path().toFile());
    options.addArguments(
        "--headless=new",
        "--disable-gpu",
        "--no-first-run",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
        "--window-size=1280,900",
        "--user-data-dir=" + directory.resolve("chromium"));
    if (System.getProperty("user.name").equals("root")) {
      options.addArguments("--no-sandbox"); // required to run Chromium as root
    }
    LoggingPreferences logs = new LoggingPreferences();
    logs.enable(LogType.BROWSER, Level.ALL);
    options.setCapability(ChromeOptions.LOGGING_PREFS, logs);
    ChromeDriverService service =
        new ChromeDriverService.Builder()
            .usingDriverExecutable(RealProgram.CHROMEDRIVER.path().toFile())
            .usingAnyFreePort()
            .build();
    chromium = new ChromeDriver(service, options);
  }

  void open(String url) {
    chromium.get(url);
  }

  /** Opens another window, and makes it the current one. Unlike tabs, all windows are visible. */
  void openWindow(String url) {
    chromium.switchTo().newWindow(WindowType.WINDOW).get(url);
  }

  /** Runs the action in each window. */
  void inEachWindow(Runnable action) {
    for (String window : chromium.getWindowHandles()) {
      chromium.switchTo().window(window);
      action.run();
    }
  }

  void closeOtherWindows() {
    String kept = chromium.getWindowHandle();
    inEachWindow(
        () -> {
          if (!chromium.getWindowHandle().equals(kept)) {
            chromium.close();
          }
        });
    chromium.switchTo().window(kept);
  }

  /** Navigates to another view of the open page. */
  void go(String hash) {
    run("location.hash = arguments[0]", hash);
  }

  /** Sends keystrokes to the focused element. */
  void type(CharSequence... keys) {
    chromium.switchTo().activeElement().sendKeys(keys);
  }

  void press(Keys... keys) {
    type(keys);
  }

  String text(String selector) {
    return String.valueOf(run("return document.querySelector(arguments[0])?.innerText", selector));
  }

  /** Waits until the element's text matches. */
  void awaitText(String selector, Predicate<String> wanted) {
    await()
        .atMost(RENDER_TIMEOUT)
        .pollInterval(Duration.ofMillis(100))
        .until(() -> text(selector), wanted);
  }

  int count(String selector) {
    return chromium.findElements(By.cssSelector(selector)).size();
  }

  @Nullable Object run(String script, Object... arguments) {
    return chromium.executeScript(script, arguments);
  }

  void click(String selector) {
    chromium.findElement(By.cssSelector(selector)).click();
  }

  void resize(int width) {
    chromium.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", 900, "deviceScaleFactor", 1, "mobile", false));
  }

  void prefer(String colours) {
    List<Map<String, String>> features =
        List.of(Map.of("name", "prefers-color-scheme", "value", colours));
    chromium.executeCdpCommand("Emulation.setEmulatedMedia", Map.of("features", features));
  }

  /** Runs axe and returns each accessibility violation as a rule ID and the offending element. */
  @Nullable Object barriers() {
    run(AxeCore.SOURCE);
    return chromium.executeAsyncScript(
        """
        const done = arguments[arguments.length - 1];
        axe.run().then(({ violations }) => done(violations.flatMap(
            ({ id, nodes }) => nodes.map(({ html }) => id + ': ' + html))));
        """);
  }

  /** Returns the console warnings and errors logged since the last call, such as CSP violations. */
  List<String> consoleErrors() {
    return chromium.manage().logs().get(LogType.BROWSER).getAll().stream()
        .filter(entry -> entry.getLevel().intValue() >= Level.WARNING.intValue())
        .map(LogEntry::getMessage)
        .toList();
  }

  @Override
  public void close() {
    chromium.quit();
  }

  private static final class AxeCore {
    static final String SOURCE = read();

    private static String read() {
      try (InputStream file = HeadlessBrowser.class.getResourceAsStream("/axe.min.js")) {
        return new String(Objects.requireNonNull(file).readAllBytes(), StandardCharsets.UTF_8);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
