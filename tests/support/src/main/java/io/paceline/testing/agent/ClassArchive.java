package io.paceline.testing.agent;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Http;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A class data sharing (CDS) archive for the packaged jar. It is created on first use by running an
 * agent once.
 */
final class ClassArchive {
  /**
   * The JVM option that loads the archive. If the JDK lacks the default CDS archive that ours
   * builds on, the option disables sharing instead.
   */
  static final String OPTION =
      System.getProperty("java.vm.info").contains("sharing")
          ? "-XX:SharedArchiveFile=" + archive()
          : "-Xshare:off";

  private ClassArchive() {}

  private static Path archive() {
    Path jar = PacelineJar.path();
    Path archive = jar.resolveSibling("agent-" + Runtime.version() + ".jsa");
    try (FileChannel lock = FileChannel.open(Path.of(archive + ".lock"), CREATE, WRITE)) {
      // Take a file lock because all test JVMs share the archive.
      lock.lock();
      if (archive.toFile().lastModified() < jar.toFile().lastModified()) {
        Files.move(record(jar), archive, REPLACE_EXISTING);
      }
      return archive;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path record(Path jar) throws IOException {
    Path directory = Files.createTempDirectory(jar.getParent(), "class-archive");
    Path archive = directory.resolve("agent.jsa");
    List<String> program =
        PacelineJar.byJava(jar, "-XX:ArchiveClassesAtExit=" + archive, "-Xlog:disable");
    try (RunningAgent agent = RunningAgent.start(program, directory, "recorded")) {
      Http.put(agent.url("/v1/agent/service/register"), "{\"Name\": \"web\", \"Port\": 80}");
      agent.cli("leave");
      agent.awaitEnd();
      assertThat(archive).as("written when the agent ends; its log: %s", agent.log()).exists();
    }
    archive.toFile().setWritable(true); // Windows cannot replace a read-only file.
    return archive;
  }
}
