package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A class data archive for the packaged jar, recorded from one agent at first use. */
final class ClassArchive {
  /** The JVM option that uses the archive. It extends the JDK's own, which some JDKs lack. */
  static final String OPTION =
      System.getProperty("java.vm.info").contains("sharing")
          ? "-XX:SharedArchiveFile=" + create()
          : "-Xshare:off";

  private ClassArchive() {}

  private static Path create() {
    try {
      Path directory = Files.createTempDirectory(PacelineJar.path().getParent(), "class-archive");
      Path archive = directory.resolve("agent.jsa");
      archive.toFile().deleteOnExit();
      List<String> program =
          PacelineJar.byJava(
              PacelineJar.path(), "-XX:ArchiveClassesAtExit=" + archive, "-Xlog:disable");
      try (RunningAgent agent = RunningAgent.start(program, directory, "recorded")) {
        new CatalogCalls().register(agent, "web", 80);
        agent.cli("leave");
        agent.awaitEnd();
        assertThat(archive).as("written when the agent ends; its log: %s", agent.log()).exists();
      }
      return archive;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
