package io.paceline.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.testcontainers.images.builder.ImageFromDockerfile;
import org.testcontainers.utility.TestcontainersConfiguration;

/**
 * A Docker engine private to this JVM, used by Testcontainers after the first {@link #require}. Its
 * contents are removed when the JVM exits, even if it is killed. The engine cannot pull images, so
 * they are built from local files. If the engine cannot run, the calling test fails, as it does for
 * any missing {@link RealProgram}.
 */
public final class DockerEngine {
  private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(60);

  private static boolean started;

  private DockerEngine() {}

  /** Starts the engine, unless it is already running. */
  public static synchronized void require() {
    if (!started) {
      try {
        start(RealProgram.DOCKERD.path());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      started = true;
    }
  }

  /**
   * Returns an image that contains only this program and uses it as the entry point. The program
   * must be statically linked.
   */
  public static ImageFromDockerfile imageOf(RealProgram program) {
    require();
    return new ImageFromDockerfile()
        .withFileFromPath("program", program.path())
        .withDockerfileFromBuilder(
            file ->
                file.from("scratch")
                    .copy("program", "/program")
                    .entryPoint(new String[] {"/program"}));
  }

  private static void start(Path dockerd) throws IOException {
    // Use a temp directory instead of target/ because Unix socket paths are limited to 107 bytes.
    Path folder = Files.createTempDirectory("paceline-docker");
    Path log = Files.createTempFile("paceline-docker", ".log");
    log.toFile().deleteOnExit();
    Process engine =
        new ProcessBuilder(
                "sh", "-c", script(), "docker-engine", dockerd.toString(), folder.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    Path socket = folder.resolve("socket");
    await().atMost(STARTUP_TIMEOUT).until(() -> Files.exists(socket) || !engine.isAlive());
    assertThat(engine.isAlive())
        .as("Docker's engine runs; its log: %s", Files.readString(log))
        .isTrue();
    TestcontainersConfiguration.getInstance()
        .getUserProperties()
        .setProperty("docker.host", "unix://" + socket);
  }

  private static String script() throws IOException {
    try (InputStream script = DockerEngine.class.getResourceAsStream("docker-engine.sh")) {
      return new String(script.readAllBytes(), UTF_8);
    }
  }
}
