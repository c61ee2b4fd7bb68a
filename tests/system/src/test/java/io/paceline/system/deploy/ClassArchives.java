package io.paceline.system.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Checks that a packaged form uses its class archives. The JVM silently runs without them. */
final class ClassArchives {
  /** The JVM option whose output {@link #assertLoaded} reads. */
  static final String LOG_OPTION = "-Xlog:class+load";

  private ClassArchives() {}

  /** Asserts that a process took our classes and picocli's from a linked archive. */
  static void assertLoaded(String log) {
    assertThat(log.lines().filter(line -> line.matches(".*\\.(Main|CommandLine|Table) source.*")))
        .hasSize(3) // only a linked archive loads Table, whatever the command is
        .allMatch(line -> line.endsWith("source: shared objects file"));
  }

  /** Asserts that a running agent has mapped its archive. */
  static void assertMapped(long pid) throws IOException {
    assertThat(Files.readString(Path.of("/proc/" + pid + "/maps"))).contains("classes.jsa");
  }
}
