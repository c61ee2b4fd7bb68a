package io.paceline.sidecar.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.sidecar.cli.Agents;
import java.net.BindException;
import java.nio.file.Path;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AgentStartOrderTest {
  /** Counts threads: the first write has a random delay, so Consul would see it only sometimes. */
  @Test
  void only_an_agent_that_has_bound_its_ports_registers_in_consul(@TempDir Path directory)
      throws Exception {
    Path events = directory.resolve("threads.jfr");
    try (Recording recording = new Recording()) {
      recording.enable("jdk.ThreadStart");
      recording.start();
      try (Agent first = start(0)) {
        assertThatThrownBy(() -> start(first.httpAddress().getPort()))
            .isInstanceOf(BindException.class);
      }
      recording.dump(events);
    }

    assertThat(RecordingFile.readAllEvents(events))
        .extracting(event -> event.getThread("thread").getJavaName())
        .containsOnlyOnce("paceline-consul-registration");
  }

  private static Agent start(int httpPort) throws Exception {
    return Agents.start("a", "--consul 127.0.0.1:1 --http 127.0.0.1:" + httpPort);
  }
}
