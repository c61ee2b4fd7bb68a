package io.paceline.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.testing.Extended;
import io.paceline.testing.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the lab as described in docs/how-to/link-datacenters.md. */
@Extended
class DatacenterLabIT {
  @TempDir Path directory;

  @Test
  void response_follows_the_stopped_instances_and_cut_links() throws IOException {
    try (Shell shell = new Shell(directory, Map.of())) {
      Shell.Job lab =
          shell.java(
              "-cp",
              "examples/demo/target/paceline-demo.jar",
              "io.paceline.examples.DatacenterLab");
      lab.awaitOutput("node.dc1.consul, priority 1");

      type(lab, "stop dc1", "node.dc2.consul, priority 2");
      type(lab, "stop dc2", "node.dc3.consul, priority 3");
      type(lab, "cut dc3", "node.dc3.consul, priority 3 (stale)");
      type(lab, "stop dc3\nheal dc2 dc3", "no instance"); // routed through dc2
      type(lab, "start dc1", "node.dc1.consul, priority 1");

      lab.process().outputWriter().close();
      lab.awaitExit(0);
    }
  }

  private static void type(Shell.Job lab, String commands, String response) throws IOException {
    lab.process().outputWriter().append(commands).append('\n').flush();
    await().untilAsserted(() -> assertThat(lab.output().strip()).endsWith(response));
  }
}
