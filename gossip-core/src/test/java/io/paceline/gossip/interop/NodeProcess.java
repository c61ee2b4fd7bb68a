package io.paceline.gossip.interop;

import static org.awaitility.Awaitility.await;

import io.paceline.gossip.GossipNode;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.node.GossipConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A Paceline node in its own JVM, so that it can be killed like any process. */
final class NodeProcess implements AutoCloseable {
  private final Process process;

  private NodeProcess(Process process) {
    this.process = process;
  }

  static NodeProcess start(String name, String ip, String seed) throws IOException {
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    List<String> command =
        List.of(
            java.toString(),
            "-cp",
            System.getProperty("java.class.path"),
            NodeProcess.class.getName(),
            name,
            ip,
            seed);
    Path folder = Files.createDirectories(Path.of("target", "test-output"));
    return new NodeProcess(
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve(name + ".process.txt").toFile())
            .start());
  }

  /** Runs a node until the process is killed. The arguments are {@code NAME IP SEED}. */
  public static void main(String[] arguments) throws Exception {
    GossipNode node =
        DefaultGossipNode.start(
            GossipConfig.local(arguments[0])
                .bind(arguments[1], 7946)
                .join(arguments[2])
                .tag("kind", "process")
                .build());
    // Block until the process is killed.
    Thread.currentThread().join();
    node.abort();
  }

  /** Kills the process with SIGKILL. */
  void kill() {
    process.destroyForcibly();
    await().atMost(Duration.ofSeconds(30)).until(() -> !process.isAlive());
  }

  @Override
  public void close() {
    kill();
  }
}
