package io.paceline.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

@Interop
class SystemdResolvedTest {
  @Test
  void runs_with_its_settings_and_leaves_the_machines_resolver_alone() throws IOException {
    try (IsolatedHost host = new IsolatedHost();
        IsolatedHost other = new IsolatedHost()) {
      String before = Files.readString(Path.of("/etc/resolv.conf"));
      host.connect(other, "eth7");
      SystemdResolved resolved = SystemdResolved.start(host, "DNS=192.0.2.1");
      assertThat(resolved.resolvectl("status")).contains("192.0.2.1", "eth7");
      assertThat(Path.of("/etc/resolv.conf")).hasContent(before);
    }
  }
}
